package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.role.GroupStatus;

/**
 * Knows which release of the application each member runs. From protocol version 9, a replica exchanges reports with all members when it
 * starts, so that a later election need not wait for them. Not thread-safe.
 */
final class PeerReleases {
    /** In these roles, a status may have the initial members and protocol version 1, with which no member would be asked. */
    static final Set<GroupStatus.Role> WITHOUT_LOG =
            Set.of(GroupStatus.Role.RECOVERING, GroupStatus.Role.NEWCOMER, GroupStatus.Role.HALTED);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_ATTEMPTS = 10;

    private final ReleaseChecks<?> checks;
    private final Map<NodeId, Long> releases = new TreeMap<>();
    private @Nullable CompletableFuture<Long> own;
    private Configuration members = Configuration.UNKNOWN;
    private boolean isRoundDue;
    private boolean isInformed;

    /** The members that have last reported another release than this node's. */
    private final Set<NodeId> others = new TreeSet<>();

    private int attemptCount;

    PeerReleases(ReleaseChecks<?> checks) {
        this.checks = checks;
    }

    /** Returns whether a member is known to run another release. */
    boolean isMixed() {
        return !others.isEmpty() && isEnabled();
    }

    /** Returns whether a majority has reported since the replica started, or has had the time to. */
    boolean isInformed() {
        return isInformed || !isEnabled();
    }

    private boolean isEnabled() {
        return checks.setup.version().isAtLeast(ProtocolVersion.NINTH);
    }

    Set<NodeId> withOtherRelease() {
        return Set.copyOf(others);
    }

    /** Returns the number of {@code voters} that have last reported {@code release}. */
    long count(Set<NodeId> voters, long release) {
        return voters.stream()
                .filter(voter -> Long.valueOf(release).equals(releases.get(voter)))
                .count();
    }

    /** Exchanges reports with all members. */
    void startRound() {
        if (isEnabled()) {
            isRoundDue = true;
            checks.host.requestRaftStatus();
        }
    }

    void onRaftStatus(GroupStatus status) {
        if (!isRoundDue) {
            return;
        }
        isRoundDue = false;
        if (WITHOUT_LOG.contains(status.role()) || !status.configuration().isMember(status.node())) {
            return; // It starts again when it learns of a leader.
        }
        members = status.configuration();
        members.peersOf(status.node()).forEach(this::requestReport);
        checkMajority();
        if (!isInformed) {
            withOwn(_ -> checks.after(RETRY_INTERVAL, () -> retry(status.role() == GroupStatus.Role.LEADER)));
        }
    }

    /** A follower gives up at once, because its next leader asks it. */
    private void retry(boolean leads) {
        if (leads && !isInformed) {
            isInformed = ++attemptCount >= MAX_ATTEMPTS;
            startRound();
        }
    }

    private void checkMajority() {
        long known = members.voters().stream()
                .filter(voter -> voter.equals(checks.setup.self().node()) || releases.containsKey(voter))
                .count();
        if (!isInformed && 2 * known > members.voters().size()) {
            isInformed = true;
            checks.execute(() -> {}); // A leader resumes its commands after each task.
        }
    }

    /** Records the release of a message's sender, and returns whether that is news. */
    boolean record(ReleaseMessage message, long ownRelease) {
        Long before = releases.put(message.from().node(), message.release());
        if (message.release() == ownRelease) {
            others.remove(message.from().node());
        } else {
            others.add(message.from().node());
        }
        checkMajority();
        return before == null || before != message.release();
    }

    /** Forgets a member that has left, or does not reply. It reports again when it starts, or when a new leader asks. */
    void forget(NodeId member) {
        releases.remove(member);
        others.remove(member);
    }

    void requestReport(NodeId peer) {
        checks.host.contactOf(peer).ifPresent(contact -> withOwn(release -> report(contact, release, true)));
    }

    void report(String contact, long release, boolean wantsReply) {
        checks.host.send(
                contact,
                new ReleaseReport(
                        checks.setup.self(), release, checks.reportedRank(), checks.rollout.offer(), wantsReply));
    }

    /** Passes this node's release to {@code task} on the replica's thread. The first use in a process reads the class path. */
    void withOwn(LongConsumer task) {
        if (own == null) {
            ActorSystem<?> system = checks.setup.actor().getSystem();
            own = CompletableFuture.supplyAsync(
                    () -> ReleaseId.of(system), system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
        var _ = own.thenAccept(release -> checks.execute(() -> task.accept(release)));
    }
}
