package org.uitto.laboratory.bench;

import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Measures {@code currentEventsByTag} on the embedded journal and on {@code pekko-persistence-jdbc} with an H2 file, in one
 * JVM. Both hold the same 100-byte events of 1,000 interleaved entities, one event per atomic write, all with one tag.
 *
 * <p>The embedded journal is read in full. A full read through JDBC takes too long, so its rate is that of a few pages in
 * the middle of the journal: once with the plugin's default page size, and once with pages of 2 % of the events.
 *
 * <p>Argument: the number of events, at least 10,000.
 */
public final class BesideJdbcQuery {
    private static final int ENTITIES = 1_000;
    private static final int WRITES_IN_FLIGHT = 10_000;
    private static final int JDBC_PAGES = 3;
    private static final String TAG = "orders";
    private static final String EVENT = "e".repeat(100);
    private static final String EMBEDDED = "uitto.journal.query";

    private final Path folder;
    private final int events;

    private BesideJdbcQuery(Path folder, int events) {
        this.folder = folder;
        this.events = events;
    }

    /** Runs the benchmark and prints the results. */
    public static void main(String[] args) throws Exception {
        Path folder = Files.createTempDirectory("uitto-query");
        try {
            new BesideJdbcQuery(folder, Integer.parseInt(args[0])).run();
        } finally {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    private void run() throws Exception {
        ActorSystem writing = start();
        try {
            FutureTask<Boolean> database = new FutureTask<>(() -> {
                fillDatabase(writing);
                return true;
            });
            new Thread(database, "fill-database").start();
            fillEmbedded(writing);
            database.get();
        } finally {
            stop(writing);
        }
        ActorSystem system = start();
        try {
            Source<EventEnvelope, ?> all = byTag(system, EMBEDDED, Offset.noOffset());
            double first = measure(system, "uitto.journal, first query (builds the index)", all);
            double later = measure(system, "uitto.journal, later query", all);
            measure(
                    system,
                    "uitto.journal, one entity",
                    PersistenceQuery.get(system)
                            .getReadJournalFor(CurrentEventsByPersistenceIdQuery.class, EMBEDDED)
                            .currentEventsByPersistenceId("Order|7", 0, Long.MAX_VALUE));
            double jdbc = Math.max(measurePages(system, "jdbc-read-journal"), measurePages(system, "jdbc-large-pages"));
            System.out.printf(
                    "Ratio to the faster JDBC rate: first query %.1f, later query %.1f%n", first / jdbc, later / jdbc);
        } finally {
            stop(system);
        }
    }

    private String url() {
        return "jdbc:h2:file:retry:" + folder.resolve("h2")
                + ";DATABASE_TO_UPPER=false;CACHE_SIZE=524288;MAX_COMPACT_TIME=0";
    }

    private ActorSystem start() {
        return ActorSystem.create(
                "queries",
                ConfigFactory.parseString("""
                                pekko { loglevel = ERROR, actor.provider = local, persistence.journal.plugin = uitto.journal }
                                uitto.journal.directory = "%s"
                                jdbc-journal.slick {
                                  profile = "slick.jdbc.H2Profile$"
                                  db { url = "%s", driver = org.h2.Driver, numThreads = 3, maxConnections = 3, minConnections = 1 }
                                }
                                jdbc-read-journal { slick = ${jdbc-journal.slick}, refresh-interval = 10ms }
                                jdbc-large-pages = ${jdbc-read-journal} {
                                  max-buffer-size = %d
                                  journal-sequence-retrieval.batch-size = 100000
                                }
                                """.formatted(folder.resolve("journal"), url(), events / 50))
                        .withFallback(ConfigFactory.load())
                        .resolve());
    }

    private static void stop(ActorSystem system) {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    private void fillEmbedded(ActorSystem system) throws InterruptedException {
        Semaphore permits = new Semaphore(WRITES_IN_FLIGHT);
        List<ActorRef> orders = new ArrayList<>();
        for (int i = 0; i < ENTITIES; i++) {
            String id = "Order|" + i;
            orders.add(system.actorOf(Props.create(Order.class, () -> new Order(id, permits))));
        }
        for (int i = 0; i < events; i++) {
            permits.acquire();
            orders.get(i % ENTITIES).tell(EVENT, ActorRef.noSender());
        }
        permits.acquire(WRITES_IN_FLIGHT);
    }

    /** Inserts the rows in SQL, into the plugin's own schema: writing them through the plugin would take minutes. */
    private void fillDatabase(ActorSystem system) throws SQLException {
        SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement();
                PreparedStatement rows =
                        connection.prepareStatement("INSERT INTO \"event_journal\" (\"persistence_id\","
                                + " \"sequence_number\", \"writer\", \"write_timestamp\", \"adapter_manifest\", \"event_payload\","
                                + " \"event_ser_id\", \"event_ser_manifest\") SELECT 'Order|' || MOD(X, " + ENTITIES
                                + "), X / "
                                + ENTITIES + " + 1, RANDOM_UUID(), 1, '', ?, ?, '' FROM SYSTEM_RANGE(?, ?)")) {
            rows.setBytes(1, EVENT.getBytes(StandardCharsets.UTF_8));
            rows.setInt(
                    2,
                    SerializationExtension.get(system).findSerializerFor(EVENT).identifier());
            for (int from = 0; from < events; from += WRITES_IN_FLIGHT) {
                rows.setInt(3, from);
                rows.setInt(4, Math.min(events, from + WRITES_IN_FLIGHT) - 1);
                rows.executeUpdate();
                statement.executeUpdate("INSERT INTO \"event_tag\" (\"event_id\", \"tag\")"
                        + " SELECT \"ordering\", '" + TAG
                        + "' FROM \"event_journal\" WHERE \"ordering\" > " + from);
            }
            statement.execute("ANALYZE");
        }
    }

    private static Source<EventEnvelope, ?> byTag(ActorSystem system, String plugin, Offset after) {
        return PersistenceQuery.get(system)
                .getReadJournalFor(CurrentEventsByTagQuery.class, plugin)
                .currentEventsByTag(TAG, after);
    }

    /** Returns the events per second of a whole query. */
    private static double measure(ActorSystem system, String name, Source<EventEnvelope, ?> query) {
        long startNanos = System.nanoTime();
        long count = query.runFold(0L, (sum, envelope) -> EVENT.equals(envelope.event()) ? sum + 1 : sum, system)
                .toCompletableFuture()
                .join();
        return report(name, count, Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Returns the events per second from the start of one page to that of a later one, which excludes the plugin's startup. */
    private double measurePages(ActorSystem system, String plugin) {
        int pageSize = system.settings().config().getInt(plugin + ".max-buffer-size");
        List<Long> arrivalNanos = byTag(system, plugin, Offset.sequence(events / 2))
                .take((long) JDBC_PAGES * pageSize + 1)
                .map(_ -> System.nanoTime())
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
        int count = arrivalNanos.size() - 1;
        return report(
                "JDBC on H2, pages of " + pageSize,
                count,
                Duration.ofNanos(arrivalNanos.get(count) - arrivalNanos.getFirst()));
    }

    private static double report(String name, long count, Duration elapsed) {
        double seconds = elapsed.toNanos() / 1e9;
        System.out.printf("%s: %,d events in %.3f s, %,.0f events/s%n", name, count, seconds, count / seconds);
        return count / seconds;
    }

    private static final class Order extends AbstractPersistentActor {
        private final String persistenceId;
        private final Semaphore permits;

        Order(String persistenceId, Semaphore permits) {
            this.persistenceId = persistenceId;
            this.permits = permits;
        }

        @Override
        public String persistenceId() {
            return persistenceId;
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().matchAny(_ -> {}).build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(String.class, event -> persist(new Tagged(event, Set.of(TAG)), _ -> permits.release()))
                    .build();
        }
    }
}
