package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.entity.Notebook.Lines;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;

/** Replays more events than a simulation has in one commit, so that rows are deferred, while the views are being built. */
@Tag("thorough")
class LongReplayTest {
    private static final View<Lines, String> BY_LENGTH = View.of(
            Notebook.KEY,
            "by-length",
            1,
            (id, lines) -> List.of(View.row(Key.of(lines.all().size()), id)));
    private static final View<Lines, String> BY_LINE = View.of(
            Notebook.KEY,
            "by-line",
            1,
            (id, lines) ->
                    lines.all().stream().map(line -> View.row(Key.of(line), id)).toList());

    private final long seed = Long.getLong("seed", 1);
    private final NotebookCluster cluster = NotebookCluster.stopped(seed);
    private final Random random = new Random(seed);
    private final Map<String, Integer> lengths = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void commandsAndViewsSeeAllReplayedChanges(boolean isOnDisk, boolean hasSnapshot) {
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {BY_LENGTH, BY_LINE}));
        cluster.restart(CLIENT);
        cluster.restartAll();
        write(8);
        if (hasSnapshot) {
            cluster.snapshot();
        }
        write(16);

        cluster.nodes().forEach(cluster::restart);
        write(4);
        assertViews();

        NodeId former = cluster.leader();
        cluster.world().node(former).kill();
        write(4);
        cluster.restart(former);
        write(4);
        assertViews();
    }

    private void write(int batchCount) {
        for (int batch = 0; batch < batchCount; batch++) {
            String line = List.of("word", Notebook.REMIND, "word", Notebook.END).get(batch % 4);
            List<String> ids = random.ints(0, 800)
                    .distinct()
                    .limit(100)
                    .mapToObj(i -> i + "-id")
                    .toList();
            assertEquals(
                    ids.stream().map(id -> lengths.merge(id, 1, Integer::sum)).toList(), cluster.write(ids, line));
            if (line.equals(Notebook.END)) {
                ids.forEach(lengths::remove);
            }
        }
    }

    private void assertViews() {
        cluster.settle();
        for (NodeId node : cluster.nodes()) {
            assertEquals(
                    lengths.size(),
                    cluster.join(cluster.on(node)
                            .query(BY_LENGTH)
                            .withConsistency(Consistency.local())
                            .count(TIMEOUT)));
            assertEquals(
                    lengths.values().stream().mapToLong(length -> length).sum(),
                    cluster.join(cluster.on(node)
                            .query(BY_LINE)
                            .withConsistency(Consistency.local())
                            .count(TIMEOUT)));
        }
    }
}
