package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.core.Consequence.ReadsConfirmed;
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;

/**
 * One decision, whole: what to know from now on, what to write, what to say and when, and what follows from it.
 *
 * @param next the role's state from now on; of another type when the role changes
 * @param writes in this order; the log in memory changes at once, the disk when it can
 * @param sendNow may leave before the writes are durable, though not before the term that they tell of is
 * @param sendOnceDurable leaves when these and all earlier writes are durable (paper Figure 2: "updated on stable storage
 *     before responding to RPCs")
 * @param timer what happens to the election timer
 * @param consequences in the order in which they are to be told
 * @param refusal why an operator's request is not begun; empty if it is, or if this is no answer to one
 */
public record Transition(
        RoleState next,
        List<LogMutation> writes,
        List<Outbound> sendNow,
        List<Outbound> sendOnceDurable,
        ElectionTimer timer,
        List<Consequence> consequences,
        Optional<Refusal> refusal) {
    /** A message and whom it is for. */
    public record Outbound(NodeId to, PeerMessage message) {}

    /**
     * Why something that an operator has asked for is not begun.
     *
     * @param maySucceedLater whether the same may be begun a moment later
     * @param reason in words for the operator
     */
    public record Refusal(boolean maySucceedLater, String reason) {}

    /** What happens to the election timer. */
    public enum ElectionTimer {
        /** Goes on as it is. */
        KEEP,
        /** Ends within a moment, of which each node draws its own. */
        HASTEN,
        /** Goes on, but not so soon that this node would stand against one that it has just encouraged. */
        POSTPONE,
        /** Starts over with a newly drawn timeout. */
        RESTART,
        /** Starts over now, and again when the writes are durable: a slow disk must not cost the election. */
        RESTART_ONCE_DURABLE
    }

    public Transition {
        writes = List.copyOf(writes);
        sendNow = List.copyOf(sendNow);
        sendOnceDurable = List.copyOf(sendOnceDurable);
        consequences = List.copyOf(consequences);
    }

    /** Nothing to do but to know {@code next}. */
    public static Transition to(RoleState next) {
        return new Transition(next, List.of(), List.of(), List.of(), ElectionTimer.KEEP, List.of(), Optional.empty());
    }

    /** What follows from this of one kind, if anything does. */
    public <C extends Consequence> Optional<C> consequence(Class<C> kind) {
        return consequences.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    /** The tickets of the reads that may be answered now. */
    public List<Long> readsReady() {
        return consequence(ReadsConfirmed.class).map(ReadsConfirmed::tickets).orElse(List.of());
    }

    public Transition next(RoleState newNext) {
        return new Transition(newNext, writes, sendNow, sendOnceDurable, timer, consequences, refusal);
    }

    public Transition saying(List<Outbound> now, List<Outbound> onceDurable) {
        return new Transition(next, writes, now, onceDurable, timer, consequences, refusal);
    }

    public Transition writing(List<LogMutation> newWrites) {
        return new Transition(next, newWrites, sendNow, sendOnceDurable, timer, consequences, refusal);
    }

    Transition write(LogMutation mutation) {
        return writing(with(writes, mutation));
    }

    Transition writeFirst(LogMutation mutation) {
        List<LogMutation> more = new ArrayList<>(writes);
        more.add(0, mutation);
        return writing(more);
    }

    Transition sendNow(List<Outbound> messages) {
        List<Outbound> more = new ArrayList<>(sendNow);
        more.addAll(messages);
        return saying(more, sendOnceDurable);
    }

    Transition sendNow(NodeId to, PeerMessage message) {
        return sendNow(List.of(new Outbound(to, message)));
    }

    Transition sendOnceDurable(NodeId to, PeerMessage message) {
        return saying(sendNow, with(sendOnceDurable, new Outbound(to, message)));
    }

    Transition timer(ElectionTimer newTimer) {
        return new Transition(next, writes, sendNow, sendOnceDurable, newTimer, consequences, refusal);
    }

    Transition withConsequences(List<Consequence> newConsequences) {
        return new Transition(next, writes, sendNow, sendOnceDurable, timer, newConsequences, refusal);
    }

    Transition following(Consequence consequence) {
        return withConsequences(with(consequences, consequence));
    }

    Transition refused(Refusal newRefusal) {
        return new Transition(next, writes, sendNow, sendOnceDurable, timer, consequences, Optional.of(newRefusal));
    }

    private static <T> List<T> with(List<T> some, T another) {
        List<T> more = new ArrayList<>(some.size() + 1);
        more.addAll(some);
        more.add(another);
        return more;
    }
}
