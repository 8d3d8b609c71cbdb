package org.uitto.laboratory.simulate.program;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;

/** The views of a {@link Cart}. Releases 2 and 3 of the views add, change or remove some. A key is a bucket from 0 to 2, and a number. */
@SuppressWarnings("ImmutableEnumChecker") // Its fields are immutable.
enum CartView {
    /** The last two items. */
    ITEMS("items", 1, 1, 3),

    /** One row, whose key changes with each event. */
    SUM("sum", 1, 1),
    NEGATED_SUM("sum", 2, 2, 3),

    /** A constant key, while the number of items is even. */
    EVEN("even", 1, 1, 2, 3),
    /** Like {@link #SUM}, but its function throws after {@linkplain Entry#breaksView some events}. */
    FAILING("failing", 1, 1, 2, 3),
    /** Many rows with long keys, so that a page is large and each entity has rows throughout it. */
    LARGE("large", 1, 1, 2, 3);

    /** The maximum number of rows of an entity. */
    static final int MAX_ROWS = 24;

    private static final String PADDING = "p".repeat(1_000);

    /** A row as plain numbers. Its value is the sum of the state. */
    record Row(long bucket, long number, String entityId, long sum) {}

    final View<State, Entry> view;
    private final List<Integer> releases;

    CartView(String name, int version, Integer... releases) {
        this.releases = List.of(releases);
        this.view = View.of(
                Cart.KEY,
                name,
                version,
                (id, state) -> rowsOf(id, state).stream()
                        .map(row -> View.row(keyOf(row), new Entry(Kind.GET, row.sum, 0, 0, 0)))
                        .toList());
    }

    static List<CartView> of(Program program, Release release) {
        return Stream.of(values())
                .filter(view -> program.has(view == FAILING ? Feature.FAILING_VIEW : Feature.VIEWS)
                        && (view != LARGE || program.has(Feature.LARGE_STATE))
                        && view.releases.contains(release.version(Edit.CHANGE_VIEWS, Edit.RESTORE_VIEW)))
                .toList();
    }

    private Key keyOf(Row row) {
        return this == LARGE ? Key.of(row.bucket, row.number, PADDING) : Key.of(row.bucket, row.number);
    }

    private List<Row> rowsOf(String entityId, State state) {
        if (this == FAILING && state.last().breaksView()) {
            throw new IllegalStateException("The view fails on purpose");
        }
        return rowsOf(entityId, state.sum(), state.items());
    }

    /** Returns the rows of a state. */
    List<Row> rowsOf(String entityId, long sum, List<Long> items) {
        return switch (this) {
            case ITEMS ->
                items.subList(Math.max(0, items.size() - 2), items.size()).stream()
                        .map(item -> new Row(Math.floorMod(item, 3), item, entityId, sum))
                        .toList();
            case SUM, FAILING -> List.of(new Row(Math.floorMod(sum, 3), sum, entityId, sum));
            case NEGATED_SUM -> List.of(new Row(Math.floorMod(sum, 2), -sum, entityId, sum));
            case LARGE ->
                LongStream.range(0, MAX_ROWS)
                        .mapToObj(i -> new Row(i % 3, i, entityId, sum))
                        .toList();
            case EVEN -> items.size() % 2 == 0 ? List.of(new Row(1, 0, entityId, sum)) : List.of();
        };
    }
}
