package org.uitto.entity.internal.table;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.References.OnDelete;

/** The tables that an actor system has declared, and the references between them. Thread-safe. */
public final class TableCatalog implements Extension {
    private static final ExtensionId<TableCatalog> ID = new ExtensionId<>() {
        @Override
        public TableCatalog createExtension(ActorSystem<?> system) {
            return new TableCatalog();
        }
    };

    /** A transaction, which tells the built-in procedures the tables of the process that runs them. */
    public interface Provider {
        TableCatalog catalog();
    }

    private record Declared(TableModel model, List<Reference> toParents, List<Reference> fromChildren) {}

    /** By name. Replaced as a whole. */
    private volatile Map<String, Declared> tables = Map.of();

    private volatile boolean isEmptying;

    private TableCatalog() {}

    public static TableCatalog of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Adds all of these tables, or throws an {@link IllegalArgumentException}. A running type cannot learn of further children. */
    public synchronized void add(List<TableModel> models) {
        Map<String, Declared> all = new HashMap<>(tables);
        for (TableModel model : models) {
            List<Reference> fromChildren = models.stream()
                    .flatMap(each -> each.references().stream())
                    .filter(reference -> reference.parent().equals(model.key()))
                    .toList();
            Declared earlier =
                    all.putIfAbsent(model.key().name(), new Declared(model, model.references(), fromChildren));
            if (earlier != null && earlier.model.type() != model.type()) {
                throw TableModel.sameName(earlier.model.type(), model.type());
            }
        }
        for (Reference reference :
                models.stream().flatMap(each -> each.references().stream()).toList()) {
            Declared parent = all.get(reference.parent().name());
            if (parent == null || !parent.fromChildren.contains(reference)) {
                throw new IllegalArgumentException("The reference " + reference + " needs the table "
                        + reference.parent().name() + ", which "
                        + (parent == null ? "is missing" : "was declared without it")
                        + ". Pass all tables that refer to each other to one call of Tables.init.");
            }
        }
        tables = Map.copyOf(all);
    }

    /** Returns the references that the records of a type have. */
    public List<Reference> toParents(EntityTypeKey<?> type) {
        Declared table = tables.get(type.name());
        return table == null ? List.of() : table.toParents;
    }

    /** Returns the references to the records of a type. */
    public List<Reference> fromChildren(EntityTypeKey<?> type) {
        Declared table = tables.get(type.name());
        return table == null ? List.of() : table.fromChildren;
    }

    /** Returns the references from and to a type. */
    public List<Reference> involving(EntityTypeKey<?> type) {
        return Stream.concat(toParents(type).stream(), fromChildren(type).stream())
                .distinct()
                .toList();
    }

    /** Returns whether the deletion of a record may change others. */
    public boolean cascades(EntityTypeKey<?> type) {
        return fromChildren(type).stream().anyMatch(reference -> reference.onDelete() != OnDelete.RESTRICT);
    }

    /** Returns the record class of a declared table. */
    public Class<?> classOf(EntityTypeKey<?> type) {
        return Objects.requireNonNull(tables.get(type.name())).model.type();
    }

    /** Lets a leader in this system delete parents before their children, while a test deletes all records. */
    public void setEmptying(boolean value) {
        isEmptying = value;
    }

    public boolean isEmptying() {
        return isEmptying;
    }
}
