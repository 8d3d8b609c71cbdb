package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Notebook.Lines;

/** Counts the calls of the application's code during a restart of three simulated nodes. */
@Tag("thorough")
class RestartWorkTest {
    private static final int NODES = 3;

    private final NotebookCluster cluster = NotebookCluster.stopped(Long.getLong("seed", 1));
    private int viewCallCount;

    private final View<Lines, String> byLength = View.of(Notebook.KEY, "by-length", 1, (id, lines) -> {
        viewCallCount++;
        return List.of(View.row(Key.of(lines.all().size()), id));
    });

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachNodeAppliesEachEventOnce(boolean isOnDisk) {
        start(isOnDisk);
        write(100, 2, "word");

        restart();

        assertEquals(NODES * 200, Notebook.APPLIED_COUNT.get());
        assertEquals(List.of(3), cluster.write(List.of("0-id"), "word"));
    }

    @Test
    void aLongReplayComputesOnlyTheLastRowsOfEachEntity() {
        start(false);
        write(100, 40, "word");

        restart();

        assertTrue(viewCallCount < NODES * 1_600, viewCallCount + " calls for 4,000 events on each node");
        assertServedEverywhere(100, 40);
    }

    @Test
    void theBuilderAndTheChecksumsShareTheRowsOfLargeStates() {
        start(false);
        write(500, 1, "word".repeat(200));
        cluster.snapshot();

        restart();

        assertEquals(NODES * 500, viewCallCount);
        assertServedEverywhere(500, 1);
    }

    private void start(boolean isOnDisk) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {byLength}));
        cluster.restart(CLIENT);
        cluster.restartAll();
    }

    private void write(int entityCount, int lineCount, String line) {
        for (int first = 0; first < entityCount * lineCount; first += 100) {
            cluster.write(
                    IntStream.range(first, first + 100)
                            .mapToObj(i -> i % entityCount + "-id")
                            .toList(),
                    line);
        }
        cluster.settle();
    }

    private void restart() {
        viewCallCount = 0;
        Notebook.APPLIED_COUNT.set(0);
        cluster.restartAll();
    }

    private void assertServedEverywhere(long entityCount, int lineCount) {
        for (var node : cluster.nodes()) {
            assertEquals(
                    entityCount,
                    cluster.join(
                            cluster.on(node).query(byLength).prefix(lineCount).count(TIMEOUT)));
            assertEquals(
                    entityCount, cluster.join(cluster.on(node).query(byLength).count(TIMEOUT)));
        }
    }
}
