package org.uitto.entity.internal.unique;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.entity.internal.table.Reference;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.release.ReleaseId;

/** Compares the constraints that this node's release declares with those in the group's state. Not thread-safe. */
final class Declarations {
    static final String ONE_GROUP = "needs all entities in one group, because one leader must see all keys";

    final EntityTypeKey<?> type;
    final List<Unique<?>> all;

    /** Those that stand for no reference. */
    final List<Unique<?>> withKeys;

    final StateMachineContext context;
    final long release;

    // The last row that was parsed, and its contents.
    private byte @Nullable [] row;
    private List<Constraint> parsed = List.of();
    private boolean areOnlyReferencesStored;

    Declarations(EntityTypeKey<?> type, List<Unique<?>> all, StateMachineContext context) {
        this.type = type;
        this.all = all;
        this.withKeys = all.stream()
                .filter(each -> !Reference.isConstraintName(each.name()))
                .toList();
        this.context = context;
        this.release = isChecked() ? ReleaseId.of(context.system()) : Constraint.NO_RELEASE;
    }

    /** Returns whether there are functions, and a replica whose index they can be compared with. */
    boolean isChecked() {
        return !withKeys.isEmpty() && context.storage() != null;
    }

    @SuppressWarnings("ReferenceEquality")
    List<Constraint> storedIn(EntityTable table) {
        byte[] current = table.rows().get(UniqueRows.CONSTRAINTS);
        if (current != row) {
            row = current;
            parsed = current == null ? List.of() : Constraint.listOf(current);
            areOnlyReferencesStored = withKeys.isEmpty()
                    && parsed.stream().allMatch(each -> each.isFinished() && !lacks(each))
                    && parsed.stream().filter(Constraint::isActive).count() == all.size();
        }
        return parsed;
    }

    /** Returns whether the type declares only references, and stores exactly these. Its commands then need no work. */
    boolean hasOnlyReferences(EntityTable table) {
        var _ = storedIn(table);
        return areOnlyReferencesStored;
    }

    /** Returns whether the type has neither a constraint nor rows of a former one. */
    boolean isUnused(EntityTable table) {
        if (!all.isEmpty()) {
            return false;
        }
        List<Constraint> stored = storedIn(table);
        return stored.isEmpty() || stored.stream().allMatch(each -> !each.isActive() && each.isFinished());
    }

    @Nullable
    Unique<?> find(String name, int version) {
        for (Unique<?> each : all) {
            if (each.version() == version && each.name().equals(name)) {
                return each;
            }
        }
        return null;
    }

    boolean lacks(Constraint stored) {
        return stored.isActive() && find(stored.name(), stored.version()) == null;
    }

    boolean enforces(Constraint stored) {
        return stored.hasKeys() && !lacks(stored);
    }

    /** Returns whether the rows of a declared constraint may be those of another release's function. */
    boolean isUnconfirmed(Constraint stored) {
        return stored.release() != release && enforces(stored);
    }

    /** Returns the position of a constraint, or -1. */
    static int numberOf(List<Constraint> stored, String name, int version) {
        for (int number = 0; number < stored.size(); number++) {
            if (stored.get(number).is(name, version)) {
                return number;
            }
        }
        return -1;
    }

    /** Returns the constraints after this node, as the leader, has added and removed what it may. */
    List<Constraint> plan(EntityTable table) {
        List<Constraint> planned = new ArrayList<>(storedIn(table));
        planned.replaceAll(each -> lacks(each) && mayRemove(each)
                ? each.withProgress(false, each.isReference() ? EntityTypeKey.SLICES : 0)
                : each);
        // The other release must not trust the rows that this one writes either.
        planned.replaceAll(each -> isUnconfirmed(each) ? each.withRelease(Constraint.NO_RELEASE) : each);
        for (Unique<?> declared : all) {
            int number = numberOf(planned, declared.name(), declared.version());
            if ((number >= 0 && planned.get(number).isActive())
                    || obstacle(table, declared.name()) != null
                    || planned.stream().anyMatch(this::lacks)) {
                continue;
            } else if (number < 0) {
                number = planned.size();
                long removableUntilMillis = planned.stream()
                        .filter(each -> each.name().equals(declared.name()))
                        .mapToLong(Constraint::removableUntilMillis)
                        .max()
                        .orElse(0);
                planned.add(Constraint.inactive(declared).removableUntil(removableUntilMillis));
            }
            Constraint added = planned.get(number);
            planned.set(
                    number,
                    added.withProgress(true, table.count() == 0 || added.isReference() ? EntityTypeKey.SLICES : 0)
                            .withRelease(release));
        }
        return planned;
    }

    boolean mayRemove(Constraint stored) {
        return context.clock().getAsLong() < stored.removableUntilMillis()
                || all.stream()
                        .anyMatch(each -> each.name().equals(stored.name()) && each.version() > stored.version());
    }

    static boolean isSplit(EntityTable table) {
        List<Split> splits = table.splitState().splits();
        return !(table.rangeOrAll().isWhole() || table.rangeOrAll().isEmpty())
                || (!splits.isEmpty()
                        && splits.stream()
                                .anyMatch(split -> !split.isMove() && split.phase() != Split.Phase.CANCELLED));
    }

    /** Returns why the group cannot have any constraint, as the predicate of a sentence; null if it can. */
    @Nullable
    String obstacle(EntityTable table) {
        if (isSplit(table)) {
            return ONE_GROUP
                    + ", but the type has several. Remove the constraint, and see \"Split types\" in docs/guide/unique-keys.md";
        } else if (table.isOutOfService()) {
            return "is in another group, because its type has moved";
        }
        return null;
    }

    /** Like {@link #obstacle(EntityTable)}, for one constraint. Uitto 0.8 would delete a parent whose reference it lacks. */
    @Nullable
    String obstacle(EntityTable table, String name) {
        return Reference.isConstraintName(name) && context.protocolVersion().getAsInt() < ProtocolVersion.NINTH
                ? "needs protocol version 9. Update all nodes with a release without it, then run \"uitto upgrade\""
                : obstacle(table);
    }

    /** Returns why an entity may have a key that the index lacks; null if none can. */
    @Nullable
    String gap(EntityTable table, @Nullable Constraint stored) {
        String obstacle = obstacle(table);
        if (obstacle != null) {
            return obstacle;
        } else if (stored == null || !stored.isActive()) {
            return "has no index, because no leader has declared it yet, or it was removed or replaced. See Entity.withUnique";
        } else if (stored.isBuilding()) {
            return "is being built: " + stored.percent() + " %. Retry later";
        }
        int count = stored.count(IndexedKey.Kind.UNREADABLE);
        return count == 0
                ? null
                : "lacks the keys of entities whose states cannot be read (" + count
                        + "). Deploy code that reads them, or repair or delete them; " + listedBy();
    }

    /** Like {@link #gap}, for a command that takes a key. A lookup may still use the keys of the former release. */
    @Nullable
    String gapForWrite(EntityTable table, @Nullable Constraint stored) {
        String gap = gap(table, stored);
        if (gap != null || stored == null) {
            return gap;
        } else if (isUnconfirmed(stored)) {
            return "is being checked after a restart or a new release. Retry later";
        }
        int count = stored.count(IndexedKey.Kind.FUNCTION_FAILED);
        return count > 0 && replacesAnother(storedIn(table), stored)
                ? "lacks the keys of entities for which its new function throws (" + count
                        + "). Correct the function, or these entities; " + listedBy()
                : null;
    }

    /** Returns whether the entities may have had keys in another version of a constraint. */
    static boolean replacesAnother(List<Constraint> stored, Constraint constraint) {
        return stored.stream()
                .anyMatch(each -> each.name().equals(constraint.name()) && each.version() != constraint.version());
    }

    String listedBy() {
        return "\"uitto unique " + type.name() + "\" lists them";
    }

    String undeclared(Constraint stored) {
        return "is not declared in this node's release, which therefore cannot change these entities. Finish the rolling update or, to remove"
                + " the constraint, run \"uitto unique " + type.name() + " --allow-removal " + stored.name() + "\"";
    }

    Rejection unavailable(String name, int version, String predicate) {
        return new Rejection(
                ErrorCode.UNIQUE_UNAVAILABLE,
                (Reference.isConstraintName(name)
                                ? "Reference " + name
                                : "Unique constraint " + name + " (version " + version + ")")
                        + " of " + type.name() + " " + predicate + ".");
    }
}
