package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.part.Transact;

/** The parts of a shared log, in the order of their addition. Immutable. */
final class Catalog {
    static final Catalog EMPTY = new Catalog(List.of());

    /**
     * One part.
     *
     * @param number its position in the catalog, from 0
     * @param firstIndex no earlier log entry has an event of it
     */
    record Row(String name, int number, long firstIndex) {}

    private final List<Row> rows;
    private final Map<String, Row> byName = new HashMap<>();

    private Catalog(List<Row> rows) {
        this.rows = rows;
        rows.forEach(row -> byName.put(row.name(), row));
    }

    Catalog with(String name, long firstIndex) {
        List<Row> all = new ArrayList<>(rows);
        all.add(new Row(name, rows.size(), firstIndex));
        return new Catalog(List.copyOf(all));
    }

    @Nullable
    Row find(String name) {
        return byName.get(name);
    }

    List<Row> rows() {
        return rows;
    }

    /** Returns the parts of the application. */
    List<String> names() {
        return rows.stream()
                .map(Row::name)
                .filter(name -> !name.equals(Transact.KEYS_PART))
                .toList();
    }
}
