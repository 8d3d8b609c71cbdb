package org.uitto.entity.internal.split;

import java.util.BitSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.SlicesMoved;
import org.uitto.entity.EntityEvent.SlicesReleased;
import org.uitto.entity.EntityEvent.SplitUpdated;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.entity.internal.storage.SplitState;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.messaging.MessageTable;

/** Handles the commands and events of splits in one group. */
public final class SplitHandler {
    /**
     * The node's knowledge of splits that is not in the group's log.
     *
     * @param fence supplies the slices that a recovery has found in later groups; null if there are none
     * @param problem see {@link SplitCoordinator#problem}
     */
    public record NodeState(Supplier<@Nullable BitSet> fence, Supplier<String> problem) {
        public static final NodeState NONE = new NodeState(() -> null, () -> "");
    }

    private final NodeState node;
    private final EntityTypeKey<?> key;
    private final EffectFactory<EntityEvent, EntityTable> effects;

    public SplitHandler(EntityTypeKey<?> key, EffectFactory<EntityEvent, EntityTable> effects, NodeState node) {
        this.node = node;
        this.key = key;
        this.effects = effects;
    }

    /** Refuses a command for an entity that this group has only because a recovery has lost the cut. */
    public void requireNotFenced(Object command, @Nullable String id) {
        BitSet fence = node.fence().get();
        if (fence != null && !(command instanceof SplitCommand)) {

            if (id != null && !id.isEmpty() && fence.get(key.sliceOf(id))) {
                throw new SlicesMovedException("slice " + key.sliceOf(id) + " belongs to another group");
            }
        }
    }

    /** Refuses a query for a whole group, whose sender cannot know of a split, if there was one. */
    public void requireUnsplit(EntityTable entities) {
        SliceRange range = entities.range();
        if (range != null && !range.isInitial()) {
            throw range.moved(key);
        }
    }

    /** Refuses a query for the number of groups if there are others than the initial ones. */
    public void requireInitialLayout(EntityTable entities) {
        if (entities.splitState().splits().stream().anyMatch(split -> split.phase() != Split.Phase.CANCELLED)) {
            throw new SlicesMovedException(key.name() + " no longer has only its initial groups");
        }
    }

    public Effect<EntityEvent, EntityTable> onGetLayout(EntityTable entities, SplitCommand.GetLayout<?> query) {
        return effects.reply(query.replyTo(), entities.layout());
    }

    public Effect<EntityEvent, EntityTable> onGetSlices(EntityTable entities, SplitCommand.GetSlices<?> query) {
        SliceRange own = entities.rangeOrAll();
        return effects.reply(
                query.replyTo(),
                new SplitCommand.Slices(
                        own.firstSlice(),
                        own.endSlice(),
                        entities.splitState().handover() != null,
                        node.problem().get()));
    }

    public Effect<EntityEvent, EntityTable> onRelease(EntityTable entities, SplitCommand.ReleaseSlices<?> release) {
        EntityTable handover = entities.splitState().handover();
        return handover != null && handover.rangeOrAll().number() == release.group()
                ? effects.persist(new SlicesReleased(release.group())).thenReply(release.replyTo(), _ -> true)
                : effects.reply(release.replyTo(), true);
    }

    public Effect<EntityEvent, EntityTable> onCountSlices(EntityTable entities, SplitCommand.CountSlices<?> count) {
        return effects.reply(count.replyTo(), entities.count(ownedUpTo(entities, count.endSlice())));
    }

    public Effect<EntityEvent, EntityTable> onListSlices(EntityTable entities, SplitCommand.ListSlices<?> list) {
        ownedUpTo(entities, list.endSlice()); // Refuses slices that have moved.
        return effects.reply(
                list.replyTo(),
                entities.page(PageQuery.of(key, entities, list.endSlice(), list.after(), list.limit())));
    }

    /** Like {@link #ownedUpTo}, but also refuses the slices that this group has only because a recovery has lost the cut. */
    public SliceRange readableUpTo(EntityTable entities, int endSlice) {
        SliceRange range = ownedUpTo(entities, endSlice);
        BitSet fence = node.fence().get();
        if (fence != null && !fence.get(range.firstSlice(), endSlice).isEmpty()) {
            throw new SlicesMovedException("some of " + range + " belong to another group");
        }
        return range;
    }

    /** Returns the group's slices before {@code endSlice}. It owns more than these until it has committed a cut that the sender knows of. */
    private SliceRange ownedUpTo(EntityTable entities, int endSlice) {
        SliceRange range = entities.rangeOrAll();
        if (endSlice > range.endSlice()) {
            throw range.moved(key);
        }
        return range.endingAt(endSlice);
    }

    public Effect<EntityEvent, EntityTable> onUpdate(EntityTable entities, SplitCommand.UpdateSplit<?> update) {
        return entities.rangeOrAll().number() == 0 && entities.layout().accepts(update.split())
                ? effects.persist(new SplitUpdated(update.split())).thenReply(update.replyTo(), EntityTable::layout)
                : effects.reply(update.replyTo(), entities.layout());
    }

    public Effect<EntityEvent, EntityTable> onMove(EntityTable entities, SplitCommand.MoveSlices<?> move) {
        Split split = move.split();
        SliceRange range = entities.rangeOrAll();
        boolean isParent =
                range.number() == split.parent() && (split.isMove() || range.firstSlice() < split.firstSlice());
        if (isParent
                && range.endSlice() == split.endSlice()
                && entities.splitState().handover() == null) {
            return effects.persist(new SlicesMoved(split.number(), split.firstSlice(), split.endSlice()))
                    .thenReply(move.replyTo(), _ -> true);
        }
        return effects.reply(move.replyTo(), isParent && range.endSlice() <= split.firstSlice());
    }

    /** The handover stays unchanged, because replicas of the new group may still take their initial state from it. */
    public Effect<EntityEvent, EntityTable> onEraseMoved(EntityTable entities, SplitCommand.EraseMoved<?> erase) {
        String id = erase.entityId();
        int slice = key.sliceOf(id);
        if (entities.rangeOrAll().contains(slice)) {
            throw new IllegalStateException("Entity \"" + id + "\" was not erased from group "
                    + entities.rangeOrAll().groupOf(key) + ", which still owns it although the layout has moved it."
                    + " Restore all groups of the entity type from one backup.");
        }
        EntityTable handover = entities.splitState().handover();
        if (handover != null && entities.rangeOrAll().isEmpty()) {
            throw new IllegalStateException("Entity \"" + id + "\" was not erased from group "
                    + entities.rangeOrAll().groupOf(key)
                    + ", because its type is being moved. Erase it again after the move.");
        }
        boolean isHeld = handover != null
                && (handover.find(slice, id) != null
                        || !handover.mailboxOf(id).isEmpty()
                        || MessageTable.hasMessages(handover.rows()));
        return effects.persist(isHeld ? new EntityEvent.HandoverErased(id) : new EntityEvent.Erased(id))
                .thenReply(erase.replyTo(), _ -> true);
    }

    /** Applies a {@link SplitUpdated}, {@link SlicesMoved} or {@link SlicesReleased}. */
    public static EntityTable apply(EntityTypeKey<?> key, EntityTable entities, EntityEvent event) {
        SplitState state = entities.splitState();
        if (event instanceof SplitUpdated updated) {
            return entities.withSplitState(
                    state.withSplits(entities.layout().with(updated.split()).splits()));
        } else if (event instanceof SlicesMoved cut) {
            SliceRange range = entities.rangeOrAll();
            SliceRange moved = new SliceRange(cut.group(), range.groups(), cut.firstSlice(), cut.endSlice());
            EntityTable divided = moved.isWhole()
                    ? entities
                    : entities.withRows(MessageTable.handOver(entities.rows(), range.slices(), moved.slices()));
            EntityTable handover = divided.only(key, moved);
            return divided.only(key, range.endingAt(cut.firstSlice())).withSplitState(state.withHandover(handover));
        }
        return entities.withSplitState(state.withHandover(null));
    }
}
