package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.part.Transact;

/** The parts of a shared log, in the order of their addition. Immutable. */
final class Catalog {
    static final Catalog EMPTY = new Catalog(List.of(), List.of());

    /**
     * One part.
     *
     * @param number its position in the catalog, from 0
     * @param firstIndex no earlier log entry has an event of it
     */
    record Row(String name, int number, long firstIndex) {}

    private final List<Row> rows;
    private final Map<String, Row> byName = new HashMap<>();

    /** The names whose rows only keep their numbers in use. */
    private final List<String> retired;

    private Catalog(List<Row> rows, List<String> retired) {
        this.retired = retired;
        this.rows = rows;
        rows.forEach(row -> byName.put(row.name(), row));
        retired.forEach(byName::remove);
    }

    Catalog with(String name, long firstIndex) {
        List<Row> all = new ArrayList<>(rows);
        all.add(new Row(name, rows.size(), firstIndex));
        return new Catalog(List.copyOf(all), retired);
    }

    Catalog without(String name) {
        return new Catalog(
                rows, Stream.concat(retired.stream(), Stream.of(name)).toList());
    }

    boolean isRetired(String name) {
        return retired.contains(name);
    }

    LogCommand.PartNames describe() {
        return new LogCommand.PartNames(names(), retired);
    }

    /** Returns null also for a retired part. */
    @Nullable
    Row find(String name) {
        return byName.get(name);
    }

    /** Includes the rows of retired parts, whose content is an empty {@link SuspendedPart}. */
    List<Row> rows() {
        return rows;
    }

    /** Returns the parts of the application. */
    List<String> names() {
        return rows.stream()
                .map(Row::name)
                .filter(name -> byName.containsKey(name) && !Transact.isBuiltIn(name))
                .toList();
    }
}
