package org.uitto.laboratory.bench;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** The process of {@link RestartBenchmark}: a single node with articles of about 1 KB, and four views. Uses only the API of release 0.5. */
final class RestartNode {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int IN_FLIGHT = 500;
    private static final int USERS = 5_000;
    private static final EntityTypeKey<Save> KEY = EntityTypeKey.create(Save.class, "Article");

    record Summary(String title, List<String> tags, String author, Instant createdAt) implements KryoSerializable {}

    record Article(Summary summary, String body, Set<String> fans) implements KryoSerializable {}

    sealed interface Event extends KryoSerializable {}

    record Created(Summary summary, String body) implements Event {}

    record Liked(String user) implements Event {}

    record Save(Event event, ActorRef<String> replyTo) implements KryoSerializable {}

    @KeepEvents(false)
    static final class ArticleBehavior extends ReplicatedBehavior<Save, Event, Article> {
        @Override
        protected Article emptyState() {
            return new Article(new Summary("", List.of(), "", Instant.EPOCH), "", Set.of());
        }

        @Override
        protected CommandHandler<Save, Event, Article> commandHandler() {
            return (_, save) -> Effect().persist(save.event()).thenReply(save.replyTo(), _ -> "saved");
        }

        @Override
        protected EventHandler<Article, Event> eventHandler() {
            return (article, event) -> {
                if (event instanceof Created created) {
                    return new Article(created.summary(), created.body(), Set.of());
                }
                Set<String> fans = new HashSet<>(article.fans());
                fans.add(((Liked) event).user());
                return new Article(article.summary(), article.body(), Set.copyOf(fans));
            };
        }
    }

    private RestartNode() {}

    /** Arguments: the settings, and the number of articles to add. Prints the articles, CPU milliseconds and live heap bytes at the first query. */
    public static void main(String[] arguments) throws InterruptedException {
        Thread.currentThread().setUncaughtExceptionHandler((_, failure) -> {
            System.err.println("The node of the restart benchmark failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        ClusterSharding sharding = ClusterSharding.get(ActorSystem.create(
                Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(arguments[0]))));
        View<Article, Summary> all = view("all", _ -> List.of(""));
        sharding.init(Entity.of(KEY, _ -> new ArticleBehavior())
                .withViews(
                        all,
                        view("by-author", article -> List.of(article.summary().author())),
                        view("by-tag", article -> article.summary().tags()),
                        view("by-fan", Article::fans)));
        long count = countWhenBuilt(sharding, all);
        Duration cpuTime = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
        System.gc();
        long heapBytes =
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        addArticles(sharding, Integer.parseInt(arguments[1]));
        System.out.println(PerformanceProcess.REPLY + count + " " + cpuTime.toMillis() + " " + heapBytes);
        Runtime.getRuntime().halt(0);
    }

    /** Release 0.5 fails a query while the view is being built. */
    private static long countWhenBuilt(ClusterSharding sharding, View<Article, Summary> view)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                return sharding.query(view)
                        .prefix("")
                        .count(TIMEOUT)
                        .toCompletableFuture()
                        .join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof ViewUnavailable) || System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }

    private static View<Article, Summary> view(String name, Function<Article, Collection<String>> prefixes) {
        return View.of(
                KEY,
                name,
                1,
                (_, article) -> prefixes.apply(article).stream()
                        .map(prefix -> View.row(Key.of(prefix, article.summary().createdAt()), article.summary()))
                        .toList());
    }

    /** Creates the articles, and then as many likes. */
    private static void addArticles(ClusterSharding sharding, int count) {
        Random random = new Random(1);
        List<CompletableFuture<String>> pending = new ArrayList<>();
        for (int i = 0; i < 2 * count; i++) {
            String user = "user" + random.nextInt(USERS);
            List<String> tags =
                    List.of("a" + random.nextInt(30), "b" + random.nextInt(100), "c" + random.nextInt(1_000));
            Event event = i < count
                    ? new Created(
                            new Summary("A long title. ".repeat(8) + i, tags, user, Instant.ofEpochSecond(i)),
                            "Body text. ".repeat(70))
                    : new Liked(user);
            pending.add(sharding.entityRefFor(KEY, "article-" + (i < count ? i : random.nextInt(count)))
                    .<String>ask(replyTo -> new Save(event, replyTo), TIMEOUT)
                    .toCompletableFuture());
            if (pending.size() == IN_FLIGHT || i == 2 * count - 1) {
                pending.forEach(CompletableFuture::join);
                pending.clear();
            }
        }
    }
}
