package org.uitto.entity.internal.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.entity.internal.unique.UniqueKeys;
import org.uitto.entity.internal.view.index.ReferenceRows;
import org.uitto.entity.records.RecordCommand;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.machine.PartCheck;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/**
 * Rejects each decision of one table after which a reference would lack its parent; see {@code
 * docs/internals/mechanisms/transactions.md#tables}. Used on the replica's thread.
 *
 * <p>The disk store loads the parents of a changed child together with the command. The search for a child of a deleted
 * parent blocks the replica.
 */
final class ReferenceCheck implements PartCheck {
    private final EntityTypeKey<?> type;
    private final ActorSystem<?> system;
    private final TableCatalog catalog;
    private final UniqueKeys constraints;
    private final List<ReferenceRows> toParents;
    private final List<ReferenceRows> fromChildren;

    /** The part in which each other table was last found. A move renames it. */
    private final Map<EntityTypeKey<?>, String> partNames = new HashMap<>();

    private ReferenceCheck(EntityTypeKey<?> type, ActorSystem<?> system, UniqueKeys constraints) {
        this.type = type;
        this.system = system;
        this.catalog = TableCatalog.of(system);
        this.constraints = constraints;
        this.toParents =
                catalog.toParents(type).stream().map(ReferenceRows::new).toList();
        this.fromChildren =
                catalog.fromChildren(type).stream().map(ReferenceRows::new).toList();
    }

    /** Returns null for a type without references. */
    static @Nullable ReferenceCheck of(EntityTypeKey<?> type, ActorSystem<?> system, UniqueKeys constraints) {
        return TableCatalog.of(system).involving(type).isEmpty() ? null : new ReferenceCheck(type, system, constraints);
    }

    /** Checks a decision of a table with its own group, which can reach no other table. */
    void checkAlone(EntityTable before, Decision<EntityEvent, EntityTable> decision) {
        check(new Part(type.group(), this, before, decision.state()), decision.events(), Log.EMPTY);
    }

    @Override
    public void check(Part own, List<?> events, Log log) {
        for (Object each : events) {
            if (each instanceof EntityEvent event && UniqueKeys.changesState(event)) {
                String id = event.entityId();
                EntityRecord record = find(own.after(), type, id);
                if (record != null) {
                    toParents.forEach(rows -> requireParents(rows, own, id, record, log));
                } else if (!catalog.isEmptying() && find(own.before(), type, id) != null) {
                    fromChildren.forEach(rows -> requireNoChild(rows, own, id, log));
                }
            }
        }
    }

    private static @Nullable EntityRecord find(Object table, EntityTypeKey<?> type, String id) {
        return ((EntityTable) table).find(type.sliceOf(id), id);
    }

    /** A parent that the child had before needs no check: its deletion has one, and an earlier orphan may stay. */
    private void requireParents(ReferenceRows rows, Part own, String id, EntityRecord child, Log log) {
        Reference reference = rows.reference;
        List<String> parentIds = rows.parentsOf((EntityTable) own.after(), id, child);
        if (parentIds == null) {
            throw new RejectionException(Rejection.of("Nothing was persisted, because the " + reference.view()
                    + " cannot compute the rows of \"" + id + "\", which the reference " + reference
                    + " needs. Check the size of its indexed fields; see docs/reference/limits.md."));
        }
        Part parents = parentIds.isEmpty() ? null : partOf(reference.parent(), own, log);
        boolean isEnforced = parents != null && isStoredIn(own, reference) && isStoredIn(parents, reference);
        List<String> earlier = null;
        for (String parentId : parentIds) {
            if (parents != null
                    && isEnforced
                    && ((EntityTable) parents.after()).isLoaded(parentId)
                    && find(parents.after(), reference.parent(), parentId) != null) {
                continue;
            }
            earlier = earlier == null ? earlierParents(rows, own, id) : earlier;
            if (earlier.contains(parentId)) {
                continue;
            }
            if (parents == null) {
                throw unreachable(reference, reference.parent());
            } else if (!isEnforced) {
                throw unavailable(reference, "is being added. Retry later");
            } else if (!exists((EntityTable) parents.after(), reference.parent(), parentId)) {
                throw new RejectionException(reference.missingParent(id, parentId));
            }
        }
    }

    /** Blocks if the command has not shown the parent before, as a message, a repair or an update with a key does not. */
    private static boolean exists(EntityTable parents, EntityTypeKey<?> type, String id) {
        if (!parents.isLoaded(id)) {
            parents.disk().store().loadNow(parents, List.of(id));
        }
        return find(parents, type, id) != null;
    }

    private List<String> earlierParents(ReferenceRows rows, Part own, String id) {
        EntityRecord child = find(own.before(), type, id);
        List<String> ids = child == null ? null : rows.parentsOf((EntityTable) own.before(), id, child);
        return ids == null ? List.of() : ids;
    }

    /** Until both types store the reference, a later leader of an earlier release could delete the parent. */
    private static boolean isStoredIn(Part part, Reference reference) {
        return ((ReferenceCheck) part.check()).constraints.hasStored((EntityTable) part.before(), reference);
    }

    private void requireNoChild(ReferenceRows rows, Part own, String id, Log log) {
        Part children = partOf(rows.reference.child(), own, log);
        if (children == null) {
            throw unreachable(rows.reference, rows.reference.child());
        }
        rows.findChild((EntityTable) children.after(), id).ifPresent(child -> {
            throw new RejectionException(rows.reference.remainingChild(child, id));
        });
    }

    /** Returns the part that has all records of a table; null if this log has none. */
    private @Nullable Part partOf(EntityTypeKey<?> table, Part own, Log log) {
        Part part = table.equals(type) ? own : log.part(lastPartOf(table));
        if (hasAll(part, table)) {
            return part;
        }
        for (String name : log.partNames()) {
            part = log.part(name);
            if (hasAll(part, table)) {
                partNames.put(table, name);
                return part;
            }
        }
        return null;
    }

    private String lastPartOf(EntityTypeKey<?> table) {
        return partNames.computeIfAbsent(table, EntityTypeKey::group);
    }

    private static boolean hasAll(@Nullable Part part, EntityTypeKey<?> table) {
        return part != null
                && part.check() instanceof ReferenceCheck check
                && check.type.equals(table)
                && part.after() instanceof EntityTable records
                && !records.isFilling()
                && records.rangeOrAll().isWhole();
    }

    private static RejectionException unreachable(Reference reference, EntityTypeKey<?> other) {
        return unavailable(
                reference,
                "cannot be checked without " + other.name()
                        + ", which is starting, moving, suspended or not in the same"
                        + " shared log. Retry later, and see \"uitto status\" and \"uitto move " + other.name() + "\"");
    }

    private static RejectionException unavailable(Reference reference, String predicate) {
        return new RejectionException(new Rejection(
                ErrorCode.UNIQUE_UNAVAILABLE,
                "Nothing was persisted, because the reference " + reference + " " + predicate + "."));
    }

    @Override
    public void forEachRead(Object command, BiConsumer<String, Object> action) {
        Object message = EntityEnvelopes.messageIn(command);
        Object written = switch (message instanceof KeyedCommand keyed ? keyed.message() : message) {
            case RecordCommand.Create<?> create -> create.value();
            case RecordCommand.Replace<?> replace -> replace.value();
            default -> null;
        };
        if (written == null || !catalog.classOf(type).isInstance(written)) {
            return;
        }
        for (ReferenceRows rows : toParents) {
            for (String id : rows.reference.parentsOf(written)) {
                if (!id.isEmpty() && id.length() <= PostCommitSideEffect.Send.MAX_ID_LENGTH) {
                    action.accept(
                            lastPartOf(rows.reference.parent()),
                            new ShardingEnvelope<>(id, new RecordCommand.Get<>(system.ignoreRef())));
                }
            }
        }
    }
}
