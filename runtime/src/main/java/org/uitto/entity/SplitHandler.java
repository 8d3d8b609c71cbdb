package org.uitto.entity;

import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.uitto.entity.EntityEvent.SlicesMoved;
import org.uitto.entity.EntityEvent.SlicesReleased;
import org.uitto.entity.EntityEvent.SplitUpdated;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.internal.behavior.SlicesMovedException;

/** Handles the commands and events of splits in one group. */
final class SplitHandler {
    private final EntityTypeKey<?> key;
    private final EffectFactory<EntityEvent, Entities> effects;
    private final BooleanSupplier hasThirdVersion;

    SplitHandler(EntityTypeKey<?> key, EffectFactory<EntityEvent, Entities> effects, BooleanSupplier hasThirdVersion) {
        this.key = key;
        this.effects = effects;
        this.hasThirdVersion = hasThirdVersion;
    }

    static SlicesMovedException moved(EntityTypeKey<?> key, SliceRange owned) {
        return new SlicesMovedException("group " + owned.groupOf(key) + " hosts only " + owned);
    }

    /** Refuses a query for a whole group, whose sender cannot know of a split, if there was one. */
    void requireUnsplit(Entities entities) {
        SliceRange range = entities.range();
        if (range != null && !range.isInitial()) {
            throw moved(key, range);
        }
    }

    /** Refuses a query for the number of groups if there are others than the initial ones. */
    void requireInitialLayout(Entities entities) {
        if (entities.splitState().splits().stream().anyMatch(split -> split.phase() != Split.Phase.CANCELLED)) {
            throw new SlicesMovedException(key.name() + " no longer has only its initial groups");
        }
    }

    Effect<EntityEvent, Entities> handle(Entities entities, SplitCommand<?> command) {
        if (command instanceof SplitCommand.GetLayout<?> query) {
            return effects.reply(query.replyTo(), entities.layout());
        } else if (command instanceof SplitCommand.UpdateSplit<?> update) {
            return onUpdate(entities, update);
        } else if (command instanceof SplitCommand.MoveSlices<?> move) {
            return onMove(entities, move);
        } else if (command instanceof SplitCommand.ReleaseSlices<?> release) {
            Entities handover = entities.splitState().handover();
            return handover != null && rangeOf(handover).number() == release.group()
                    ? effects.persist(new SlicesReleased(release.group())).thenReply(release.replyTo(), after -> true)
                    : effects.reply(release.replyTo(), true);
        } else if (command instanceof SplitCommand.EraseMoved<?> erase) {
            return onEraseMoved(entities, erase);
        } else if (command instanceof SplitCommand.CountSlices<?> count) {
            return effects.reply(count.replyTo(), entities.count(ownedUpTo(entities, count.endSlice())));
        }
        SplitCommand.ListSlices<?> list = (SplitCommand.ListSlices<?>) command;
        SliceRange part = ownedUpTo(entities, list.endSlice());
        Optional<String> after = list.after();
        int first = after.map(key::sliceOf).orElse(part.firstSlice());
        return effects.reply(list.replyTo(), entities.page(first, part.endSlice(), after, list.limit()));
    }

    /** Returns the group's slices before {@code endSlice}. It owns more than these until it has committed a cut that the sender knows of. */
    private SliceRange ownedUpTo(Entities entities, int endSlice) {
        SliceRange range = rangeOf(entities);
        if (endSlice > range.endSlice()) {
            throw moved(key, range);
        }
        return range.endingAt(endSlice);
    }

    private Effect<EntityEvent, Entities> onUpdate(Entities entities, SplitCommand.UpdateSplit<?> update) {
        requireThirdVersion(entities);
        return rangeOf(entities).number() == 0 && entities.layout().accepts(update.split())
                ? effects.persist(new SplitUpdated(update.split())).thenReply(update.replyTo(), Entities::layout)
                : effects.reply(update.replyTo(), entities.layout());
    }

    private Effect<EntityEvent, Entities> onMove(Entities entities, SplitCommand.MoveSlices<?> move) {
        requireThirdVersion(entities);
        Split split = move.split();
        SliceRange range = rangeOf(entities);
        boolean isParent = range.number() == split.parent() && range.firstSlice() < split.firstSlice();
        if (isParent
                && range.endSlice() == split.endSlice()
                && entities.splitState().handover() == null) {
            return effects.persist(new SlicesMoved(split.number(), split.firstSlice(), split.endSlice()))
                    .thenReply(move.replyTo(), after -> true);
        }
        return effects.reply(move.replyTo(), isParent && range.endSlice() <= split.firstSlice());
    }

    /** The handover stays unchanged, because replicas of the new group may still take their initial state from it. */
    private Effect<EntityEvent, Entities> onEraseMoved(Entities entities, SplitCommand.EraseMoved<?> erase) {
        String id = erase.entityId();
        int slice = key.sliceOf(id);
        if (rangeOf(entities).contains(slice)) {
            throw new IllegalStateException("Entity \"" + id + "\" was not erased from group "
                    + rangeOf(entities).groupOf(key) + ", which still owns it although the layout has moved it."
                    + " Restore all groups of the entity type from one backup.");
        }
        Entities handover = entities.splitState().handover();
        boolean isHeld = handover != null && handover.find(slice, id) != null;
        return effects.persist(isHeld ? new EntityEvent.HandoverErased(id) : new EntityEvent.Erased(id))
                .thenReply(erase.replyTo(), after -> true);
    }

    private void requireThirdVersion(Entities entities) {
        if (!hasThirdVersion.getAsBoolean()) {
            throw new IllegalStateException("A split needs protocol version 3 in group "
                    + rangeOf(entities).groupOf(key) + ". Update all nodes, then run \"uitto upgrade\".");
        }
    }

    /** Applies a {@linkplain #isSplitEvent split event}. */
    static Entities apply(EntityTypeKey<?> key, Entities entities, EntityEvent event) {
        SplitState state = entities.splitState();
        if (event instanceof SplitUpdated updated) {
            return entities.withSplitState(
                    new SplitState(entities.layout().with(updated.split()).splits(), state.handover()));
        } else if (event instanceof SlicesMoved cut) {
            SliceRange range = rangeOf(entities);
            Entities handover =
                    entities.only(key, new SliceRange(cut.group(), range.groups(), cut.firstSlice(), cut.endSlice()));
            return entities.only(key, range.endingAt(cut.firstSlice()))
                    .withSplitState(new SplitState(state.splits(), handover));
        }
        return entities.withSplitState(new SplitState(state.splits(), null));
    }

    static boolean isSplitEvent(EntityEvent event) {
        return event instanceof SplitUpdated || event instanceof SlicesMoved || event instanceof SlicesReleased;
    }

    static SliceRange rangeOf(Entities entities) {
        return Objects.requireNonNullElse(entities.range(), SliceRange.ALL);
    }
}
