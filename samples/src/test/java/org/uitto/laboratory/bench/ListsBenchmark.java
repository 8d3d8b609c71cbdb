package org.uitto.laboratory.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.kryo.KryoSerializable;
import org.uitto.samples.journals.PostgresqlServer;
import org.uitto.settings.NodeConfig;
import org.uitto.tools.server.LoopbackPorts;

/**
 * Measures the queries of list pages on both stores, beside prepared statements on PostgreSQL with covering indexes. Each system is one server
 * that its client reaches over loopback TCP. They take turns, must return the same results, and get a new article before each round.
 *
 * <p>Optional arguments: the number of articles (100,000) and of measured rounds (60), which follow many small queries and twice as many rounds for warm-up. The working
 * directory must be {@code samples}.
 */
public final class ListsBenchmark {
    private static final int AUTHORS = 5_000;
    private static final int TAGS = 2_000;
    private static final int PAGE_ROWS = 20;
    private static final int WARM_UP_REQUESTS = 12_000;
    private static final int WRITES_IN_FLIGHT = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final List<Integer> FOLLOWED =
            IntStream.range(0, 1_000).map(i -> 5 * i).boxed().toList();

    record Article(int created, int author, String title, String tag) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<Article>> KEY = RecordBehavior.typeKey("Article");
    private static final View<Article, String> BY_TIME = View.of(
            KEY,
            "by-time",
            1,
            (_, article) -> List.of(View.row(Key.of(article.created, article.author), article.title)));
    private static final View<Article, String> BY_AUTHOR = View.of(
            KEY,
            "by-author",
            1,
            (_, article) -> List.of(View.row(Key.of(article.author, article.created), article.title)));
    private static final View<Article, Done> BY_TAG =
            View.of(KEY, "by-tag", 1, (_, article) -> List.of(View.row(Key.of(article.tag))));

    private record Query(String name, Function<Records<Article>, List<?>> ours, List<String> statements) {}

    private final List<ActorSystem<?>> systems = new ArrayList<>();
    private final List<Records<Article>> stores = new ArrayList<>();
    private final Connection sql;

    private ListsBenchmark(Connection sql) {
        this.sql = sql;
    }

    /** Runs the benchmark. */
    public static void main(String[] args) throws Exception {
        Path programs = PostgresqlServer.programs()
                .orElseThrow(() -> new IllegalStateException("This benchmark needs PostgreSQL. Install it."));
        Path folder = Files.createTempDirectory("uitto-lists");
        try (PostgresqlServer server = PostgresqlServer.start(programs)) {
            server.createDatabase("lists");
            try (Connection sql = server.connect("lists")) {
                new ListsBenchmark(sql)
                        .run(
                                folder,
                                args.length > 0 ? Integer.parseInt(args[0]) : 100_000,
                                args.length > 1 ? Integer.parseInt(args[1]) : 60);
            }
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private void run(Path folder, int count, int rounds) throws SQLException {
        try {
            List.of("heap", "disk").forEach(store -> startStore(store, folder));
            execute("CREATE TABLE articles (created int, author int, title text, tag text COLLATE \"C\")");
            for (int first = 0; first < count; first += WRITES_IN_FLIGHT) {
                insert(first, Math.min(count, first + WRITES_IN_FLIGHT));
            }
            for (String index :
                    List.of("(created) INCLUDE (author, title)", "(author, created) INCLUDE (title)", "(tag)")) {
                execute("CREATE INDEX ON articles " + index);
            }
            execute("VACUUM ANALYZE articles");
            warmUp();
            measure(count, rounds);
        } finally {
            systems.forEach(ActorSystem::terminate);
            systems.forEach(system -> join(system.getWhenTerminated()));
        }
    }

    private void startStore(String store, Path folder) {
        String address = "127.0.0.1:" + LoopbackPorts.one();
        ActorSystem<?> node = start(Map.of(
                "node",
                "a",
                "members.a",
                address,
                "entities.store",
                store,
                "data-directory",
                folder.resolve(store).toString()));
        ClusterSharding.get(node)
                .init(Entity.of(KEY, context -> new RecordBehavior<Article>(context) {})
                        .withViews(BY_TIME, BY_AUTHOR, BY_TAG));
        stores.add(Records.of(start(Map.of("contact-points", List.of(address), "proxy.give-up-after", "55 s")), KEY));
    }

    private ActorSystem<?> start(Map<String, ?> settings) {
        Config config = ConfigFactory.parseMap(settings)
                .atKey("uitto")
                .withFallback(ConfigFactory.parseResources("uitto.conf"));
        ActorSystem<?> system =
                ActorSystem.create(Behaviors.empty(), "lists", NodeConfig.complete(ConfigFactory.load(config)));
        systems.add(system);
        return system;
    }

    private static <R> R join(CompletionStage<R> stage) {
        return stage.toCompletableFuture().join();
    }

    private void execute(String text) throws SQLException {
        try (PreparedStatement statement = sql.prepareStatement(text)) {
            statement.execute();
        }
    }

    private void insert(int first, int end) throws SQLException {
        execute("INSERT INTO articles SELECT n, n * 37 % " + AUTHORS + ", 'Article ' || n, 'tag-' || n % " + TAGS
                + " FROM generate_series(" + first + ", " + (end - 1) + ") n");
        for (Records<Article> articles : stores) {
            IntStream.range(first, end)
                    .mapToObj(n -> articles.create(
                            "article-" + n, new Article(n, n * 37 % AUTHORS, "Article " + n, "tag-" + n % TAGS)))
                    .toList()
                    .forEach(ListsBenchmark::join);
        }
    }

    private static List<Query> queries(int offset) {
        String newest = " ORDER BY created DESC LIMIT " + PAGE_ROWS;
        String titles = "SELECT title FROM articles";
        String count = "SELECT count(*) FROM articles";
        String followed = " WHERE author = ANY (?)";
        return List.of(
                new Query(
                        "A feed of 1,000 authors",
                        articles -> page(feed(articles)),
                        List.of(titles + followed + newest)),
                new Query(
                        "That feed, filtered from the newest rows",
                        ListsBenchmark::filteredFeed,
                        List.of(titles + followed + newest)),
                new Query(
                        "That feed with its count",
                        articles -> pageAndCount(feed(articles)),
                        List.of(titles + followed + newest, count + followed)),
                new Query(
                        "Offset " + offset,
                        articles -> page(articles.query(BY_TIME).skip(offset)),
                        List.of(titles + newest + " OFFSET " + offset)),
                new Query(
                        "2,000 distinct tags",
                        articles -> join(articles.query(BY_TAG).distinct(TAGS, TIMEOUT)),
                        List.of("SELECT DISTINCT tag FROM articles ORDER BY tag")),
                new Query(
                        "The first page with its count",
                        articles -> pageAndCount(articles.query(BY_TIME)),
                        List.of(titles + newest, count)));
    }

    private static ViewQuery<String> feed(Records<Article> articles) {
        return articles.query(BY_AUTHOR)
                .prefixes(FOLLOWED.stream().map(author -> Key.of(author)).toList());
    }

    /** Does what a query planner does for this feed. Its cost grows with the share of the articles that it discards. */
    private static List<?> filteredFeed(Records<Article> articles) {
        Set<Integer> followed = new HashSet<>(FOLLOWED);
        List<String> titles = new ArrayList<>();
        ViewQuery<String> newest = articles.query(BY_TIME).descending();
        Optional<String> cursor = Optional.empty();
        do {
            var page = join(newest.page(10 * PAGE_ROWS, cursor, TIMEOUT));
            page.rows().stream()
                    .filter(row -> followed.contains(
                            ((Number) Objects.requireNonNull(row.key().parts().get(1))).intValue()))
                    .limit(PAGE_ROWS - titles.size())
                    .forEach(row -> titles.add(row.value()));
            cursor = page.next();
        } while (cursor.isPresent() && titles.size() < PAGE_ROWS);
        return titles;
    }

    private static List<?> page(ViewQuery<String> query) {
        return join(query.descending().page(PAGE_ROWS, TIMEOUT)).rows().stream()
                .map(ViewRow::value)
                .toList();
    }

    private static List<?> pageAndCount(ViewQuery<String> query) {
        List<Object> result = new ArrayList<>(page(query));
        result.add(join(query.count(TIMEOUT)));
        return result;
    }

    /** The driver keeps each statement prepared on the server. */
    private List<?> select(List<String> statements) throws SQLException {
        List<Object> values = new ArrayList<>();
        for (String text : statements) {
            try (PreparedStatement statement = sql.prepareStatement(text)) {
                if (text.contains("?")) {
                    statement.setArray(1, sql.createArrayOf("int4", FOLLOWED.toArray(Integer[]::new)));
                }
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        values.add(rows.getObject(1));
                    }
                }
            }
        }
        return values;
    }

    /** The JIT compiles code that runs once in a request only after thousands of them. These fill no cache of counts. */
    private void warmUp() throws SQLException {
        for (int i = 0; i < WARM_UP_REQUESTS; i++) {
            select(List.of("SELECT title FROM articles ORDER BY created DESC LIMIT " + PAGE_ROWS));
            for (Records<Article> articles : stores) {
                page(
                        i % 2 == 0
                                ? articles.query(BY_TIME)
                                : articles.query(BY_AUTHOR)
                                        .prefixes(IntStream.range(i, i + 30)
                                                .mapToObj(n -> Key.of(n % AUTHORS))
                                                .toList()));
            }
        }
    }

    private void measure(int count, int rounds) throws SQLException {
        List<Query> queries = queries(count / 2);
        double[][][] millis = new double[queries.size()][1 + stores.size()][3 * rounds];
        for (int round = 0; round < 3 * rounds; round++) {
            insert(count + round, count + round + 1);
            for (int i = 0; i < queries.size(); i++) {
                Query query = queries.get(i);
                Set<List<?>> results = new HashSet<>();
                for (int system = 0; system <= stores.size(); system++) {
                    long startNanos = System.nanoTime();
                    List<?> result = system == 0 ? select(query.statements) : query.ours.apply(stores.get(system - 1));
                    millis[i][system][round] = (System.nanoTime() - startNanos) / 1e6;
                    results.add(result);
                }
                if (results.size() > 1) {
                    throw new IllegalStateException(query.name + " has different results: " + results);
                }
            }
        }
        for (int i = 0; i < queries.size(); i++) {
            double[] medians = Stream.of(millis[i])
                    .mapToDouble(
                            all -> Arrays.stream(all).skip(2L * rounds).sorted().toArray()[rounds / 2])
                    .toArray();
            System.out.printf(
                    Locale.ROOT,
                    "%s, medians: PostgreSQL %.2f ms, heap %.2f ms (ratio %.2f), disk %.2f ms (ratio %.2f; first query %.0f ms)%n",
                    queries.get(i).name,
                    medians[0],
                    medians[1],
                    medians[1] / medians[0],
                    medians[2],
                    medians[2] / medians[0],
                    millis[i][2][0]);
        }
    }
}
