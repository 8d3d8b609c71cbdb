package org.uitto.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.FragileSerializer;
import org.uitto.FragileSerializer.Fragile;
import org.uitto.FragileSerializer.Trouble;

/** Covers what Pekko's conformance tests, which run outside the build, leave out. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class FileSnapshotStoreTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path folder = Path.of("");

    private Config config(String more) {
        return ConfigFactory.parseString(more)
                .withFallback(ConfigFactory.parseString("""
                        pekko.persistence.journal.plugin = "uitto.journal"
                        pekko.persistence.snapshot-store.plugin = "uitto.snapshot-store"
                        pekko.loglevel = WARNING
                        pekko.actor.allow-java-serialization = off
                        uitto.journal.segment-size = 256 KiB
                        uitto.journal.reserve = 0
                        uitto.snapshot-store.reserve = 0
                        """))
                .withFallback(ConfigFactory.parseString("uitto.journal.directory = \"" + folder + "/journal\"\n"
                        + "uitto.snapshot-store.directory = \"" + folder + "/snapshots\""))
                .withFallback(ConfigFactory.load());
    }

    /** Test code that runs in an actor system. */
    @FunctionalInterface
    private interface Session {
        void run(ActorSystem system, TestKit probe) throws Exception;
    }

    private void inSystem(String more, Session session) throws Exception {
        ActorSystem system = ActorSystem.create("snapshot-test", config(more));
        try {
            session.run(system, new TestKit(system));
        } finally {
            TestKit.shutdownActorSystem(system, scala.concurrent.duration.Duration.create(1, TimeUnit.MINUTES), true);
        }
    }

    /** Starts an actor and asserts that it recovers as {@code expected}. */
    private static ActorRef actor(ActorSystem system, TestKit probe, SnapshottingActor.Recovered expected) {
        ActorRef actor = system.actorOf(SnapshottingActor.props("a", probe.getRef()));
        assertEquals(expected, probe.expectMsgClass(LONG, SnapshottingActor.Recovered.class));
        return actor;
    }

    private static SnapshottingActor.Recovered recovered(String state) {
        return new SnapshottingActor.Recovered(state, Optional.of(state));
    }

    private static SnapshottingActor.Recovered fresh() {
        return new SnapshottingActor.Recovered("", Optional.empty());
    }

    private static void store(ActorRef actor, TestKit probe, String... states) {
        for (String state : states) {
            actor.tell(state, probe.getRef());
            probe.expectMsgClass(LONG, SaveSnapshotSuccess.class);
        }
    }

    private List<Path> snapshotsOldestFirst() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("snapshots"))) {
            return files.filter(file -> file.toString().endsWith(FileNames.SNAPSHOT))
                    .sorted(Comparator.comparing(
                            file -> FileNames.parse(file.getFileName().toString())
                                    .orElseThrow()
                                    .key(),
                            SnapshotKey.OLDEST_FIRST))
                    .toList();
        }
    }

    @Test
    void anActorRecoversFromItsNewestSnapshotAfterARestart() throws Exception {
        inSystem("", (system, probe) -> store(actor(system, probe, fresh()), probe, "one", "two"));

        inSystem("", (system, probe) -> {
            ActorRef actor = actor(system, probe, recovered("two"));
            actor.tell(new SnapshottingActor.Save("two, saved again"), probe.getRef());
            probe.expectMsgClass(LONG, SaveSnapshotSuccess.class);
        });
        inSystem("", (system, probe) -> actor(system, probe, recovered("two, saved again")));
        assertEquals(2, snapshotsOldestFirst().size());
    }

    @Test
    void skipsACorruptSnapshotAndReplaysFromTheOlderOne() throws Exception {
        inSystem("", (system, probe) -> store(actor(system, probe, fresh()), probe, "one", "two", "three"));
        Files.writeString(snapshotsOldestFirst().get(2), "nonsense");

        inSystem(
                "uitto.snapshot-store.skip-damaged = on",
                (system, probe) -> actor(system, probe, new SnapshottingActor.Recovered("three", Optional.of("two"))));
    }

    @Test
    void recoveryFailsIfAllSnapshotsAreCorrupt() throws Exception {
        inSystem("", (system, probe) -> store(actor(system, probe, fresh()), probe, "one", "two"));
        for (Path file : snapshotsOldestFirst()) {
            Files.writeString(file, "nonsense");
        }

        inSystem("uitto.snapshot-store.skip-damaged = on", (system, probe) -> {
            String reason = failure(system, probe);
            for (Path file : snapshotsOldestFirst()) {
                assertTrue(reason.contains(file + ": it is only 8 bytes long"), reason);
            }
        });
    }

    @Test
    void recoveryFailsOnACorruptSnapshotByDefault() throws Exception {
        inSystem("", (system, probe) -> store(actor(system, probe, fresh()), probe, "one", "two"));
        Files.writeString(snapshotsOldestFirst().get(1), "nonsense");

        inSystem("", (system, probe) -> {
            String reason = failure(system, probe);
            assertTrue(reason.contains("it is only 8 bytes long"), reason);
        });
    }

    private static String failure(ActorSystem system, TestKit probe) {
        system.actorOf(SnapshottingActor.props("a", probe.getRef()));
        return probe.expectMsgClass(LONG, SnapshottingActor.Failed.class).reason();
    }

    @Test
    void aFailedSaveLeavesTheEarlierOneOfTheSameSequenceNumber() throws Exception {
        inSystem("", (system, probe) -> {
            ActorRef actor = actor(system, probe, fresh());
            store(actor, probe, "one");

            actor.tell(new SnapshottingActor.Save(new Object()), probe.getRef());

            SaveSnapshotFailure failed = probe.expectMsgClass(LONG, SaveSnapshotFailure.class);
            assertTrue(failed.cause().toString().contains("NotSerializable"), failed::toString);
            // Pekko requests a deletion after the failure; the next request is handled after it.
            actor(system, probe, recovered("one"));
        });
        inSystem("", (system, probe) -> actor(system, probe, recovered("one")));
    }

    @Test
    void serializerErrorFailsOnlyThatSave() throws Exception {
        inSystem(FragileSerializer.SETTINGS, (system, probe) -> {
            ActorRef actor = actor(system, probe, fresh());
            actor.tell(new SnapshottingActor.Save(new Fragile(Trouble.CLASS_MISSING_TO_WRITE)), probe.getRef());
            SaveSnapshotFailure failed = probe.expectMsgClass(LONG, SaveSnapshotFailure.class);
            assertTrue(failed.cause().toString().contains("gone/Helper"), failed::toString);
            store(actor, probe, "one");
        });
    }

    @Test
    void saveIntoTheReserveFailsAndKeepsExistingSnapshots() throws Exception {
        inSystem("", (system, probe) -> store(actor(system, probe, fresh()), probe, "one"));

        inSystem("uitto.snapshot-store.reserve = 1000000 TiB", (system, probe) -> {
            ActorRef actor = actor(system, probe, recovered("one"));
            actor.tell(new SnapshottingActor.Save("again"), probe.getRef());
            SaveSnapshotFailure failed = probe.expectMsgClass(LONG, SaveSnapshotFailure.class);
            assertTrue(failed.cause().toString().contains("`uitto.snapshot-store.reserve` keeps"), failed::toString);
            actor(system, probe, recovered("one"));
        });
    }

    @Test
    void aDirectoryOfAnotherOwnerFailsRecoveryWithTheReason() throws Exception {
        inSystem(
                "uitto.snapshot-store.owner = \"one\"",
                (system, probe) -> store(actor(system, probe, fresh()), probe, "one"));

        inSystem("uitto.snapshot-store.owner = \"two\"", (system, probe) -> {
            String reason = failure(system, probe);
            assertTrue(reason.contains("belong to \"one\", not to \"two\""), reason);
        });
    }

    @Test
    void aSecondActorSystemOnTheDirectoryIsRefused() throws Exception {
        inSystem("", (system, probe) -> {
            store(actor(system, probe, fresh()), probe, "one");
            inSystem("uitto.journal.directory = \"" + folder + "/other\"", (other, otherProbe) -> {
                String reason = failure(other, otherProbe);
                assertTrue(reason.contains("is in use by this process"), reason);
            });
        });
    }
}
