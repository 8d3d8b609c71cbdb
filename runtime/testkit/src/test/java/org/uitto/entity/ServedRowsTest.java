package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.NotebookCluster.CLIENT;
import static org.uitto.entity.NotebookCluster.TIMEOUT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.entity.Notebook.Lines;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** A comparison finds the served rows that a view's function no longer returns. On simulated nodes. */
@Tag("thorough")
class ServedRowsTest {
    /** Stands for the clock. */
    private boolean isLate;

    @ParameterizedTest
    @CsvSource({"1,false", "1,true", "3,false", "3,true"})
    void disablesOnlyTheViewsThatReadTheClock(int nodeCount, boolean isOnDisk) {
        var overdue = view("overdue", (id, _) -> isLate ? List.of(View.row(Key.of(id), id)) : List.of());
        var labelled = view("labelled", (id, _) -> List.of(View.row(Key.of(id), isLate ? "overdue" : "open")));
        var unordered = view(
                "unordered",
                (id, lines) -> List.of(View.row(
                        Key.of(id), new ArrayList<>(isLate ? lines.all().reversed() : lines.all()))));
        NotebookCluster cluster = NotebookCluster.stopped(1, nodeCount);
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        cluster.nodes().forEach(node -> cluster.views.put(node, new View<?, ?>[] {overdue, labelled, unordered}));
        cluster.restart(CLIENT);
        cluster.restartAll();
        cluster.write(List.of("anna"), "first");
        cluster.write(List.of("anna"), "second");
        cluster.snapshot();
        cluster.world().runFor(Duration.ofSeconds(10));
        assertEquals(0, countOf(overdue, cluster));

        isLate = true;
        cluster.write(List.of("bert"), "causes a comparison");
        cluster.world().runFor(Duration.ofSeconds(10));

        for (View<Lines, Object> view : List.of(overdue, labelled)) {
            Throwable cause = assertThrows(CompletionException.class, () -> countOf(view, cluster))
                    .getCause();
            String message = assertInstanceOf(ViewUnavailable.class, cause).toString();
            assertTrue(message.contains("unchanged entity \"anna\"") && message.contains("the clock"), message);
        }
        assertEquals(2, countOf(unordered, cluster));
    }

    private static View<Lines, Object> view(String name, BiFunction<String, Lines, List<View.Row<Object>>> rows) {
        return View.of(Notebook.KEY, name, 1, rows);
    }

    private static long countOf(View<Lines, ?> view, NotebookCluster cluster) {
        return cluster.join(cluster.client().query(view).count(TIMEOUT));
    }
}
