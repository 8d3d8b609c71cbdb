package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.uitto.Raft;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.counter.Counter;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.web.RawWebSocket;
import org.uitto.tools.web.WebAddress;

/**
 * Measures the impact of hostile browsers on other clients. One of three real nodes is attacked, while a client
 * continuously increments a counter and a browser on the same node posts four messages per second. Prints a table.
 */
@Timeout(900)
@EnabledIfSystemProperty(
        named = "uitto.measure",
        matches = "true",
        disabledReason = "a measurement, made with -Duitto.measure=true")
class HostileBrowserTest {
    private static final String ATTACKED = "a";
    private static final Duration PHASE = Duration.ofSeconds(Long.getLong("uitto.measure.seconds", 20));
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +[0-9]+ +([0-9]+)$");

    private interface Attack {
        /** Runs until {@code over} is set and returns the number of attacks. */
        long until(AtomicBoolean over) throws IOException;
    }

    private final LocalCluster cluster = LocalCluster.create(
            List.of(SampleActor.CHAT, SampleActor.COUNTER), new LocalCluster.Options("", List.of("-Xmx256m")));

    private WebAddress address() {
        URI pages = URI.create(cluster.pages(ATTACKED));
        return new WebAddress(pages.getHost(), pages.getPort());
    }

    @Test
    void otherClientsAreStillServed() throws Exception {
        cluster.startAll();
        ActorSystem<Void> system = ActorSystems.startClient(ActorSystems.load(cluster.clientConfig()));
        try {
            ActorRef<Counter.Command> counter = Raft.get(system).ref(Counter.Command.class, Counter.NAME);
            ChatClient browser = join();
            askWithRetries(system, counter);
            Poster poster = new Poster(browser);
            long liveBefore = liveBytes();
            phase("warm-up", system, counter, poster, _ -> 0);
            phase("before", system, counter, poster, _ -> 0);
            phase("10 MB in one message, one after the other", system, counter, poster, this::tenMegabytes);
            phase("100 messages at once, again and again", system, counter, poster, this::flood);
            phase("50 that ask for much and never read", system, counter, poster, over -> nonReaders(over, 50, false));
            phase(
                    "100 cluster page connections that never read",
                    system,
                    counter,
                    poster,
                    over -> nonReaders(over, 100, true));
            phase("after", system, counter, poster, _ -> 0);
            browser.close();
            assertTrue(liveBytes() - liveBefore < 100_000_000, "the live heap of the attacked node has grown");
        } finally {
            ActorSystems.stop(system);
            cluster.close();
        }
    }

    /** Posts messages sequentially and measures the latency of each. */
    private static final class Poster {
        private static final String SESSION = "session-of-the-other";
        private final ChatClient browser;
        private long number;

        Poster(ChatClient browser) {
            this.browser = browser;
        }

        long postNanos() {
            long sent = System.nanoTime();
            browser.send("{\"t\":\"post\",\"room\":\"lobby\",\"session\":\"" + SESSION + "\",\"n\":" + ++number
                    + ",\"text\":\"calm\"}");
            browser.await("posted");
            return System.nanoTime() - sent;
        }
    }

    private ChatClient join() {
        return ChatClient.join(address(), "Lempi");
    }

    private static void askWithRetries(ActorSystem<Void> system, ActorRef<Counter.Command> counter) {
        for (int attempt = 1; ; attempt++) {
            try {
                ask(system, counter);
                return;
            } catch (CompletionException e) {
                if (attempt == 10) {
                    throw e;
                }
            }
        }
    }

    private static void ask(ActorSystem<Void> system, ActorRef<Counter.Command> counter) {
        AskPattern.<Counter.Command, Counter.Value>ask(
                        counter, replyTo -> new Counter.Add(1, replyTo), Duration.ofSeconds(60), system.scheduler())
                .toCompletableFuture()
                .join();
    }

    private void phase(
            String name, ActorSystem<Void> system, ActorRef<Counter.Command> counter, Poster poster, Attack attack)
            throws Exception {
        AtomicBoolean over = new AtomicBoolean();
        AtomicLong attacks = new AtomicLong();
        List<Long> asks = new ArrayList<>();
        List<Long> posts = new ArrayList<>();
        List<Thread> threads = List.of(
                new Thread(() -> {
                    while (!over.get()) {
                        long sent = System.nanoTime();
                        ask(system, counter);
                        asks.add(System.nanoTime() - sent);
                    }
                }),
                new Thread(() -> {
                    while (!over.get()) {
                        posts.add(poster.postNanos());
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(250));
                    }
                }),
                new Thread(() -> {
                    try {
                        attacks.set(attack.until(over));
                    } catch (IOException e) {
                        throw new IllegalStateException(e);
                    }
                }));
        threads.forEach(Thread::start);
        Thread.sleep(PHASE.toMillis());
        over.set(true);
        for (Thread thread : threads) {
            thread.join();
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %s | %s | %.1f |%n",
                name,
                attacks.get(),
                quantiles(asks),
                quantiles(posts),
                liveBytes() / 1e6);
    }

    private static String quantiles(List<Long> nanos) {
        Collections.sort(nanos);
        return String.format(
                Locale.ROOT,
                "%,d | %.1f | %.1f",
                nanos.size(),
                nanos.get(nanos.size() / 2) / 1e6,
                nanos.get(nanos.size() * 99 / 100) / 1e6);
    }

    /** Returns the live heap of the attacked node after a garbage collection. */
    private long liveBytes() throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(cluster.pid(ATTACKED)),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = LIVE_BYTES.matcher(histogram);
        assertTrue(total.find(), histogram);
        return Long.parseLong(total.group(1));
    }

    private long tenMegabytes(AtomicBoolean over) {
        String tooMuch = "x".repeat(10_000_000);
        long count = 0;
        while (!over.get()) {
            try (ChatClient hostile = join()) {
                hostile.send(tooMuch);
                hostile.await("goodbye");
                count++;
            }
        }
        return count;
    }

    private long flood(AtomicBoolean over) {
        long count = 0;
        try (ChatClient hostile = join()) {
            while (!over.get()) {
                for (int i = 0; i < 100; i++) {
                    hostile.post("lobby", "session-of-a-flood", ++count, "flood");
                }
                for (int i = 0; i < 100; i++) {
                    hostile.await("posted");
                }
            }
        }
        return count;
    }

    /** Keeps {@code atATime} connections open that never read. A chat connection that the node closes is replaced. */
    private long nonReaders(AtomicBoolean over, int atATime, boolean isClusterPage) throws IOException {
        List<RawWebSocket> nonReaders = new ArrayList<>();
        long count = 0;
        while (!over.get()) {
            for (RawWebSocket one : List.copyOf(nonReaders)) {
                try {
                    if (!isClusterPage) {
                        one.send("{\"t\":\"history\",\"room\":\"lobby\",\"before\":1000000}");
                    }
                } catch (IOException _) {
                    one.close();
                    nonReaders.remove(one);
                }
            }
            if (nonReaders.size() < atATime) {
                nonReaders.add(connectNonReader(isClusterPage));
                count++;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        for (RawWebSocket one : nonReaders) {
            one.close();
        }
        return count;
    }

    private RawWebSocket connectNonReader(boolean isClusterPage) throws IOException {
        RawWebSocket one =
                RawWebSocket.connect(address(), isClusterPage ? "/cluster/socket?group=counter" : "/chat/socket");
        if (!isClusterPage) {
            one.send("{\"t\":\"hello\",\"name\":\"Deaf\"}");
            one.send("{\"t\":\"look\",\"room\":\"lobby\"}");
        }
        one.setNonBlocking();
        return one;
    }
}
