package org.uitto.entity.internal.layout;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoSerializable;

/**
 * The move of the upper slices of one entity group to a new group. See {@code docs/internals/mechanisms/splitting.md}.
 *
 * @param number the 0-based number of the new group
 * @param parent the number of the group that gives up the slices
 * @param firstSlice the first slice that moves
 * @param endSlice the end of the slices that move, exclusive
 * @param move null unless all slices move
 * @param members the initial members of the new group, as addresses by node id; empty once the split has ended
 */
public record Split(
        int number,
        int parent,
        int firstSlice,
        int endSlice,
        Phase phase,
        Map<String, String> members,
        @Nullable MoveDetails move)
        implements KryoSerializable {
    /** The progress of a split, in order. */
    public enum Phase {
        /** The new group is bootstrapping. */
        PLANNED,
        /** The parent is committing the cut. The split can no longer be cancelled. */
        CUTTING,
        /** The new group serves, and its members take their first snapshots. */
        CUT,
        /** The parent is dropping its copy of the moved entities. */
        RELEASING,
        DONE,
        /** The new group did not bootstrap, and nothing has moved. */
        CANCELLED
    }

    public Split {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /** Creates a split that is not a move. */
    public Split(int number, int parent, int firstSlice, int endSlice, Phase phase, Map<String, String> members) {
        this(number, parent, firstSlice, endSlice, phase, members, null);
    }

    public boolean isMove() {
        return move != null;
    }

    /** Returns the shared log that a move places the new group in. */
    public Optional<String> log() {
        return Optional.ofNullable(move).map(MoveDetails::log).filter(log -> !log.isEmpty());
    }

    /** Returns whether it is a move whose entities may have left the parent, and are not known to be complete in the new group. */
    public boolean isCopying() {
        return isMove() && phase == Phase.CUTTING;
    }

    /** Returns whether requests go to the new group. During a copy they go to the parent, whose refusals make them wait in their router. */
    public boolean isRouted() {
        return isEffective() && !isCopying();
    }

    /** Returns this split as cancelled. Only a move records the reason. */
    public Split cancelled(String reason) {
        return new Split(
                number,
                parent,
                firstSlice,
                endSlice,
                Phase.CANCELLED,
                Map.of(),
                move == null ? null : new MoveDetails(move.id(), move.log(), move.sizeBytes(), move.release(), reason));
    }

    /** Returns whether the split is neither done nor cancelled. */
    public boolean isPending() {
        return phase != Phase.DONE && phase != Phase.CANCELLED;
    }

    /** Returns whether the slices belong to the new group, or are certain to. */
    public boolean isEffective() {
        return phase != Phase.PLANNED && phase != Phase.CANCELLED;
    }

    /** Returns whether the split is pending, and its parent may still have the slices. */
    public boolean isBeforeCut() {
        return phase == Phase.PLANNED || phase == Phase.CUTTING;
    }

    public Split in(Phase next) {
        boolean hasEnded = next == Phase.DONE || next == Phase.CANCELLED;
        return new Split(number, parent, firstSlice, endSlice, next, hasEnded ? Map.of() : members, move);
    }

    /** Returns whether {@code next} is this split in a phase that may follow the current one. */
    public boolean isFollowedBy(Split next) {
        boolean isNextPhase = switch (phase) {
            case PLANNED -> next.phase == Phase.CUTTING || next.phase == Phase.CANCELLED;
            case CUTTING -> next.phase == Phase.CUT;
            case CUT -> next.phase == Phase.RELEASING;
            case RELEASING -> next.phase == Phase.DONE;
            case DONE, CANCELLED -> false;
        };
        return isNextPhase
                && next.equals(
                        next.move != null && next.phase == Phase.CANCELLED
                                ? cancelled(next.move.refusal())
                                : in(next.phase));
    }
}
