package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.internal.scan.EntityScan.Page;
import org.uitto.entity.internal.scan.ScanMessage.Format;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;

/** A scan reads one moment of a follower, while the group continues. */
@Tag("thorough")
@Tag("acceptance")
class HeldStateTest {
    /** Each has a page of its own, so that most are read after the first pull. */
    private static final List<String> IDS =
            IntStream.range(0, 24).mapToObj(i -> "n" + i).toList();

    @SuppressWarnings("NullAway.Init") // Each test starts it.
    private NotebookCluster cluster;

    private void start(boolean isOnDisk) {
        cluster = NotebookCluster.started(1, isOnDisk, ProtocolVersion.PRESENT);
        for (int i = 0; i < 3; i++) {
            IDS.forEach(id -> cluster.write(List.of(id), "x".repeat(40_000)));
        }
    }

    private SinkQueueWithCancel<Page> open(Source<Page, ?> pages) {
        return pages.runWith(
                Sink.<Page>queue().addAttributes(Attributes.inputBuffer(1, 1)),
                cluster.processOf(NotebookCluster.CLIENT).orElseThrow().system());
    }

    private Optional<Page> pull(SinkQueueWithCancel<Page> queue) {
        return cluster.join(CompletionStageConverter.direct(queue.pull()));
    }

    private List<String> rest(List<String> first, SinkQueueWithCancel<Page> queue) {
        List<String> lines = new ArrayList<>(first);
        for (Optional<Page> page = pull(queue); page.isPresent(); page = pull(queue)) {
            lines.addAll(page.get().lines());
        }
        return lines;
    }

    private List<String> all() {
        return rest(List.of(), open(cluster.client().scan().all(Format.EXPORT)));
    }

    private void assertEnds(String reason, Consumer<NodeId> withHolder) {
        var queue = open(cluster.client().scan().all(Format.EXPORT));
        withHolder.accept(new NodeId(pull(queue).orElseThrow().moment().node()));
        Throwable failure = assertThrows(Throwable.class, () -> rest(List.of(), queue));
        assertTrue(failure.toString().contains(reason), failure::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void seesNoLaterWrite(boolean isOnDisk) {
        start(isOnDisk);
        List<String> before = all();
        var queue = open(cluster.client().scan().all(Format.EXPORT));
        Page first = pull(queue).orElseThrow();

        cluster.write(IDS, "later");
        cluster.write(List.of("new"), "later");
        cluster.snapshot();

        assertEquals(IDS.size(), before.size());
        assertTrue(before.equals(rest(first.lines(), queue)));
        assertNotEquals(cluster.leader().value(), first.moment().node());
        assertTrue(all().stream().allMatch(line -> line.contains("later")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void endsAfterAPauseAnErasureOrACrash(boolean isOnDisk) {
        start(isOnDisk);

        assertEnds("its reader has paused for 30 s", _ -> cluster.world().runFor(Duration.ofSeconds(45)));
        assertEnds("was erased", _ -> {
            cluster.join(cluster.client().erasure().erase(Notebook.KEY, "n0", TIMEOUT));
            cluster.world().runFor(Duration.ofSeconds(1));
        });
        assertEnds("has stopped serving the read", cluster::restart);
    }

    @Test
    void releasesTheStatesOfAReaderThatHasDied() {
        cluster = NotebookCluster.stopped(1, 1);
        cluster.settings().initialVersion(ProtocolVersion.PRESENT);
        cluster.restart(NotebookCluster.CLIENT);
        cluster.restartAll();
        for (int i = 0; i < 3; i++) {
            IDS.forEach(id -> cluster.write(List.of(id), "x".repeat(40_000)));
        }
        for (int i = 0; i < 4; i++) { // The proxy takes 100 requests at once.
            IntStream.range(0, 64)
                    .mapToObj(_ -> open(cluster.client().scan().all(Format.EXPORT)))
                    .toList()
                    .forEach(this::pull);
        }

        cluster.restart(NotebookCluster.CLIENT);

        Throwable failure = assertThrows(Throwable.class, this::all);
        assertTrue(failure.toString().contains("already serves 256 large reads"), failure::toString);
        cluster.world().runFor(Duration.ofSeconds(40));
        assertEquals(IDS.size(), all().size());
    }

    @Test
    void endsAfterAnHourAlthoughItsReaderContinues() {
        cluster = NotebookCluster.started(1, false, ProtocolVersion.PRESENT);
        List<String> ids = IntStream.range(0, 200).mapToObj(i -> "n" + i).toList();
        for (int i = 0; i < 3; i++) {
            ids.forEach(id -> cluster.write(List.of(id), "x".repeat(40_000)));
        }
        var queue = open(cluster.client().scan().all(Format.EXPORT));

        Throwable failure = assertThrows(Throwable.class, () -> {
            while (pull(queue).isPresent()) {
                cluster.world().runFor(Duration.ofSeconds(20));
            }
        });

        assertTrue(failure.toString().contains("it has taken"), failure::toString);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResumingScanSurvivesACrashAndASplit(boolean isOnDisk) {
        start(isOnDisk);
        List<String> before = all();
        var queue = open(cluster.client().scan().resuming());
        Page first = pull(queue).orElseThrow();

        cluster.restart(new NodeId(first.moment().node()));
        cluster.join(cluster.client().split(900, Duration.ofMinutes(1)));

        assertTrue(before.equals(rest(first.lines(), queue)));
    }
}
