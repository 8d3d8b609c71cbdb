package org.uitto.entity.internal.table;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.References;
import org.uitto.entity.References.OnDelete;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * A foreign key; see {@code docs/internals/mechanisms/transactions.md#tables}. Thread-safe.
 *
 * <p>The constraints that it adds need protocol version 9, because a leader of Uitto 0.8 would still allow deletions.
 *
 * @param view the index of the children, whose keys start with the field's value
 * @param constraintName that of the constraint without keys, which both types store so that each leader knows of the reference
 */
public record Reference(
        EntityTypeKey<?> child,
        TableField field,
        EntityTypeKey<?> parent,
        OnDelete onDelete,
        View<Object, Done> view,
        String constraintName) {
    /** No name of an application's constraint, of a type or of a field has a colon. */
    private static final String PREFIX = "ref:";

    static Reference of(EntityTypeKey<?> child, TableField field, References declared, View<Object, Done> view) {
        if (field.element != String.class
                && field.element != UUID.class
                && !KeyKind.isWholeNumber(field.element)
                && !field.isErased()) {
            throw field.invalid("cannot be a reference, because it has values of " + field.element.getName()
                    + ". Use a String, a whole number or a UUID, or an Optional or a Set of these");
        } else if (declared.onDelete() == OnDelete.CLEAR && field.isPrimitive()) {
            throw field.invalid("is primitive, so CLEAR cannot empty it. Use an Optional");
        } else if (!TableModel.isTable(declared.to())) {
            throw field.invalid(
                    "refers to " + declared.to().getName() + ", which is no table. Annotate it with @Table");
        }
        EntityTypeKey<?> parent = TableModel.keyOf(declared.to());
        String name = PREFIX + child.name() + ":" + field.firstName() + ":" + parent.name();
        return new Reference(child, field, parent, declared.onDelete(), view, name);
    }

    /** Returns whether a constraint stands for a reference. */
    public static boolean isConstraintName(String name) {
        return name.startsWith(PREFIX);
    }

    /** Returns whether a constraint stands for a reference from or to a type. */
    public static boolean involves(String constraint, String type) {
        return constraint.startsWith(PREFIX + type + ":")
                || (isConstraintName(constraint) && constraint.endsWith(":" + type));
    }

    /** Returns the ids of a record's parents. */
    public List<String> parentsOf(Object record) {
        List<String> ids = new ArrayList<>(1);
        for (Object value : field.valuesIn(record)) {
            if (value != null) {
                ids.add(value.toString());
            }
        }
        return ids;
    }

    /** Returns the parent's id in a key of the {@link #view}; null if the field is empty. */
    public static @Nullable String parentIn(Key key) {
        Object part = key.parts().getFirst();
        return part instanceof BigDecimal large ? large.toPlainString() : Objects.toString(part, null);
    }

    /** Rejects a key that {@link #prefixOf} would miss. Scala erases the class of {@code Option[Double]} too, so no start refuses that. */
    public void requireFindable(Key key) {
        Object part = field.isErased() ? key.parts().getFirst() : null;
        if (part != null && !(part instanceof Long)) {
            throw new RejectionException(Rejection.of("Nothing was persisted, because the reference " + this
                    + " has a value that is no whole number. Declare it as a String, an Int, a Long or a UUID."));
        }
    }

    /** Returns the prefix of a parent's rows in the {@link #view}; empty if no value of the field has that text. */
    public Optional<Key> prefixOf(String parentId) {
        try {
            Object value = field.element == String.class
                    ? parentId
                    : field.element == UUID.class ? UUID.fromString(parentId) : new BigInteger(parentId);
            return value.toString().equals(parentId) ? Optional.of(Key.of(value)) : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the prefixes of these parents, in lists that each fit into a query. */
    public List<List<Key>> prefixesOf(Collection<String> parentIds) {
        List<List<Key>> lists = new ArrayList<>();
        int bytes = 0;
        for (Key prefix :
                parentIds.stream().flatMap(id -> prefixOf(id).stream()).toList()) {
            int length = prefix.toBytes().length;
            if (lists.isEmpty()
                    || lists.getLast().size() == ViewQuery.MAX_PAGE_ROWS
                    || bytes + length > ViewQuery.MAX_PREFIXES_BYTES) {
                lists.add(new ArrayList<>());
                bytes = 0;
            }
            lists.getLast().add(prefix);
            bytes += length;
        }
        return lists;
    }

    /** Returns a copy of a record that no longer refers to these parents. */
    public Object cleared(Object record, Set<String> parentIds) {
        return field.without(record, value -> value != null && parentIds.contains(value.toString()));
    }

    /** Returns the rejection of a write that gives a child a missing parent. */
    public Rejection missingParent(String childId, String parentId) {
        return broken(
                childId, "would refer to the missing", parentId, "Create that first, or in the same transaction.");
    }

    /** Returns the rejection of a deletion that leaves a child. */
    public Rejection remainingChild(String childId, String parentId) {
        return broken(
                childId,
                "still refers to",
                parentId,
                "Delete or change the records that refer to it first."
                        + (onDelete == OnDelete.RESTRICT
                                ? ""
                                : " Only the delete of Records and of a transaction applies onDelete, in a process that"
                                        + " has called Tables.init."));
    }

    private Rejection broken(String childId, String verb, String parentId, String remedy) {
        return new Rejection(
                ErrorCode.BROKEN_REFERENCE,
                "Broken reference \"" + this + "\": " + child.name() + " \"" + childId + "\" " + verb + " "
                        + parent.name() + " \"" + parentId + "\". Nothing was persisted. " + remedy);
    }

    /** Returns the name that messages have. It identifies the reference within a release. */
    @Override
    public String toString() {
        return child.name() + "." + field.name();
    }
}
