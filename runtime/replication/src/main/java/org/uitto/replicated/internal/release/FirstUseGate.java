package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.Uses;
import org.uitto.kryo.internal.release.Uses.Use;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.EntityAddressing.Subject;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseQuery;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseReply;
import org.uitto.role.GroupStatus;

/**
 * Keeps a leader from logging what a voter with another release cannot read. While the releases differ, it asks the voters before the first
 * event with each {@link Use} in its term. If one objects and can serve as much, that one leads instead; see {@code
 * docs/internals/mechanisms/releases.md}. The readers do not depend on this: a wrong verdict fails entities on a node, and loses nothing.
 * Not thread-safe.
 */
final class FirstUseGate implements WriteGate {
    private static final Duration TICK = Duration.ofMillis(100);

    /** After this many ticks, a voter that has not replied, or does not know its rank, has no say. */
    private static final int SILENCE_TICKS = 20;

    /** After this many ticks, a voter that has objected counts as unable to lead. */
    private static final int TRANSFER_TICKS = 80;

    private static final int TICKS_BETWEEN_TRANSFERS = 20;

    /** A question must fit into one message. Further uses wait for the next, and a larger one is left to the reader. */
    private static final int MAX_QUERY_BYTES = 32 << 10;

    private final ReleaseChecks<?> checks;
    private final Uses uses;

    /** The uses that this leader may log, until a member changes its release. */
    private final Set<Use> admitted = new HashSet<>();

    private final Set<Use> wanted = new LinkedHashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();

    /** The releases for whose objections this node has given up its leadership. */
    private final Set<Long> yieldedTo = new HashSet<>();

    private @Nullable Round round;
    private long roundCount;

    /** One question, and the latest reply of each voter. */
    private final class Round {
        final long number = ++roundCount;
        final long index = checks.applied.index();
        final List<Use> asked = new ArrayList<>();
        final List<ByteString> described = new ArrayList<>();
        final Map<NodeId, UseReply> replies = new TreeMap<>();

        /** Includes this node; empty until Raft has reported them. */
        Set<NodeId> voters = Set.of();

        int tickCount;
        int nextTransferTick;
    }

    FirstUseGate(ReleaseChecks<?> checks) {
        this.checks = checks;
        this.uses = KryoCodec.get(checks.setup.actor().getSystem()).uses();
    }

    @Override
    public boolean admits(List<?> events, Supplier<Runnable> hold) {
        if (!checks.peers.isMixed()) {
            return true;
        }
        Set<Use> found = new LinkedHashSet<>();
        for (Object event : events) {
            Subject subject = checks.definition.addressing().subjectOf(event);
            if (subject.isOfApplication()) {
                uses.collect(subject.content(), found);
            }
        }
        found.removeIf(admitted::contains);
        if (found.isEmpty()) {
            return true;
        }
        wanted.addAll(found);
        waiting.add(hold.get());
        if (round == null) {
            startRound();
        }
        return false;
    }

    /** Forgets all questions, because a leadership has started or ended. The commands of one that has ended are failed. */
    void reset() {
        admitted.clear();
        wanted.clear();
        waiting.clear();
        round = null;
    }

    /** Asks again for each use, because a member has started with another release. */
    void onReleaseChanged() {
        admitted.clear();
    }

    private void startRound() {
        Round started = new Round();
        int lengthBytes = 0;
        for (Use use : wanted) {
            byte[] described = uses.describe(use);
            if (described.length > MAX_QUERY_BYTES) {
                started.asked.add(use);
            } else if (lengthBytes + described.length <= MAX_QUERY_BYTES) {
                started.asked.add(use);
                started.described.add(ByteString.fromArrayUnsafe(described));
                lengthBytes += described.length;
            }
        }
        round = started;
        checks.host.requestRaftStatus();
    }

    void onRaftStatus(GroupStatus status) {
        Round open = round;
        if (open != null && open.voters.isEmpty()) {
            open.voters = Set.copyOf(status.configuration().voters());
            checks.peers.withOtherRelease().stream()
                    .filter(node -> !status.configuration().isMember(node))
                    .forEach(checks.peers::forget);
            checks.peers.withOwn(own -> ask(open, own));
        }
    }

    private void ask(Round open, long own) {
        if (open.equals(round)) {
            UseQuery query = new UseQuery(checks.setup.self(), own, open.number, open.index, open.described);
            peersIn(open).forEach(voter -> checks.host.contactOf(voter).ifPresent(to -> checks.host.send(to, query)));
            decide(open);
            checks.after(TICK, () -> {
                open.tickCount++;
                ask(open, own);
            });
        }
    }

    private List<NodeId> peersIn(Round open) {
        return open.voters.stream()
                .filter(voter -> !voter.equals(checks.setup.self().node()))
                .sorted()
                .toList();
    }

    /** Replies to a leader's question. A node that has no state, as a witness, has nothing to protect and cannot lead. */
    void onQuery(UseQuery query, long own) {
        String objection = query.release() == own || checks.host.isStateless()
                ? ""
                : query.uses().stream()
                        .flatMap(use -> uses.obstacleTo(use.toArray()).stream())
                        .findFirst()
                        .orElse("");
        long rank = checks.applied.index() < query.index() ? ReleaseChecks.UNKNOWN_RANK : checks.reportedRank();
        checks.host.send(
                query.from().contact(),
                new UseReply(
                        checks.setup.self(),
                        own,
                        query.number(),
                        objection,
                        rank,
                        yieldedTo.contains(query.release())));
    }

    void onReply(UseReply reply) {
        Round open = round;
        if (open != null
                && reply.number() == open.number
                && open.voters.contains(reply.from().node())) {
            open.replies.put(reply.from().node(), reply);
            decide(open);
        }
    }

    private void decide(Round open) {
        UseReply veto = open.replies.values().stream()
                .filter(reply -> isVeto(open, reply))
                .findFirst()
                .orElse(null);
        if (veto != null) {
            yieldTo(open, veto);
        } else if (hasMajority(open) && (open.tickCount >= SILENCE_TICKS || hasAllVerdicts(open))) {
            peersIn(open).stream()
                    .filter(voter -> !open.replies.containsKey(voter)
                            && checks.peers.withOtherRelease().contains(voter))
                    .forEach(checks.peers::forget);
            admit(open);
        }
    }

    /**
     * A voter with a higher rank has nothing left to protect, or would hand the leadership back. If two releases object to each other, the
     * one with more voters prevails.
     */
    private boolean isVeto(Round open, UseReply reply) {
        return !reply.objection().isEmpty()
                && reply.rank() <= checks.rank()
                && open.tickCount < TRANSFER_TICKS
                && !(reply.hasYielded() && 2 * checks.peers.count(open.voters, reply.release()) <= open.voters.size());
    }

    private boolean hasMajority(Round open) {
        return 2 * (open.voters.size() - peersIn(open).size() + open.replies.size()) > open.voters.size();
    }

    private boolean hasAllVerdicts(Round open) {
        return peersIn(open).stream().allMatch(voter -> {
            UseReply reply = open.replies.get(voter);
            return reply == null
                    ? !checks.peers.withOtherRelease().contains(voter)
                    : reply.objection().isEmpty() || reply.rank() != ReleaseChecks.UNKNOWN_RANK;
        });
    }

    /** The waiting commands fail when the leadership ends, and their proxies send them to the next leader. */
    private void yieldTo(Round open, UseReply veto) {
        if (open.tickCount < open.nextTransferTick) {
            return;
        }
        open.nextTransferTick = open.tickCount + TICKS_BETWEEN_TRANSFERS;
        if (yieldedTo.add(veto.release())) {
            checks.setup
                    .actor()
                    .getLog()
                    .info(
                            "Node {} transfers the leadership of {} to node {}, whose release could not read a new value: {}",
                            checks.setup.self().node(),
                            checks.setup.group().value(),
                            veto.from().node(),
                            veto.objection());
        }
        checks.host.transferLeadership(veto.from().node());
    }

    private void admit(Round open) {
        admitted.addAll(open.asked);
        open.asked.forEach(wanted::remove);
        round = null;
        if (wanted.isEmpty()) {
            waiting.forEach(Runnable::run);
            waiting.clear();
        } else {
            startRound();
        }
    }
}
