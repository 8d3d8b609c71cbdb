package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import java.util.function.IntSupplier;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;

/**
 * Decides which history of a group a proxy follows. The proxy keeps to the history of the first leader that it finds. It moves only to a
 * history that {@linkplain Lineage#supersedes supersedes} it, and only if its own has no leader during a grace period, so that one restored
 * node does not draw clients away from a healthy majority. On a member, the history of its own replica takes precedence over any other.
 * Not thread-safe.
 */
final class ProxyLineageSelector {
    /** The treatment of one {@link LeaderInfo}. */
    enum Verdict {
        /** It is from the followed history, or nothing suggests otherwise. */
        ACCEPT,
        /** It is not used. */
        IGNORE,
        /** It is not used, and is the first from an older or unrelated history: see {@link #refusal()}. */
        REFUSE,
        /** It is from a later history: ask all replicas, and call {@link #endGracePeriod()} later. */
        BEGIN_GRACE_PERIOD
    }

    /** The terms of a restored history start at the time in milliseconds; elections never get that far. */
    private static final long MIN_RESTORED_TERM = 1L << 32;

    private Lineage lineage = Lineage.UNKNOWN;
    private long confirmedAtNanos;
    private boolean groupReportsLineage;
    private Optional<LeaderInfo> successor = Optional.empty();
    private boolean isConfirmedInGracePeriod;
    private int refusedId = Lineage.NO_ID;
    private int abandonedId = Lineage.NO_ID;
    private String refusal = "";

    /** Returns the followed lineage; unknown until a leader has reported one. */
    Lineage lineage() {
        return lineage;
    }

    /** Lets an unrelated history succeed the followed one, whose group is known to no longer exist. */
    void abandon() {
        abandonedId = lineage.currentId();
    }

    /**
     * Returns whether this node's replica takes no part in {@code other}. While the replica is loading, only a restored or recovered history counts as
     * foreign, so that an ordinary start does not wait for it.
     */
    static boolean isForeign(Lineage other, IntSupplier localHistory) {
        if (!other.isKnown()) {
            return false;
        }
        int local = localHistory.getAsInt();
        return local == ReplicaLocator.LOADING
                ? other.current().startedAtMillis() != 0
                : local != Lineage.NO_ID && local != other.currentId();
    }

    /** @param local see {@link ReplicaLocator#localHistory} */
    Verdict judge(LeaderInfo info, int local) {
        Lineage reported = info.lineage().orElse(Lineage.UNKNOWN);
        if (isForeign(reported, () -> local)) {
            return local == ReplicaLocator.LOADING || info.contact().isEmpty()
                    ? Verdict.IGNORE
                    : refuseForeign(info, reported, local);
        } else if (local != Lineage.NO_ID && info.contact().isPresent()) {
            if (info.lineage().isPresent() && !reported.isKnown() && info.term() >= MIN_RESTORED_TERM) {
                return Verdict.IGNORE; // The replica repeats its reply when it knows its lineage.
            } else if (reported.currentId() == local && isForeign(lineage, () -> local)) {
                return considerSuccessor(info, reported);
            }
        }
        return judge(info);
    }

    private Verdict judge(LeaderInfo info) {
        if (!lineage.isKnown() || info.lineage().isEmpty()) {
            return Verdict.ACCEPT;
        }
        Lineage other = info.lineage().get();
        if (other.currentId() == lineage.currentId()) {
            return Verdict.ACCEPT;
        } else if (info.contact().isEmpty()) {
            return other.isKnown() ? Verdict.IGNORE : Verdict.ACCEPT;
        } else if (!other.isKnown()) {
            return Verdict.IGNORE; // The replica repeats its reply when it knows its lineage.
        }
        return other.supersedes(lineage) || lineage.currentId() == abandonedId
                ? considerSuccessor(info, other)
                : refuse(info, other);
    }

    private Verdict considerSuccessor(LeaderInfo info, Lineage other) {
        if (successor.isEmpty()) {
            successor = Optional.of(info);
            isConfirmedInGracePeriod = false;
            return Verdict.BEGIN_GRACE_PERIOD;
        } else if (!successor.get().lineage().orElseThrow().supersedes(other)) {
            successor = Optional.of(info);
        }
        return Verdict.IGNORE;
    }

    private Verdict refuse(LeaderInfo info, Lineage other) {
        refusal = "The leader at " + info.contact().orElseThrow().replaceFirst("~.*", "") + " is in history "
                + other.currentId() + ", which is "
                + (other.lastSharedIndex(lineage).isPresent() ? "older than" : "unrelated to") + " history "
                + lineage.currentId()
                + " that this actor system has used. A group starts a new history when it is restored, recovered or recreated."
                + " Stop that node if it is left over from"
                + " another cluster; restart this actor system if the group was replaced on purpose";
        return refused(other);
    }

    private Verdict refuseForeign(LeaderInfo info, Lineage other, int local) {
        refusal = "The leader at " + info.contact().orElseThrow().replaceFirst("~.*", "")
                + " is in history " + other.currentId()
                + ", but this node is a member of history " + local
                + ". Delete the data of the nodes whose history is not wanted; see docs/operate/runbook.md";
        return refused(other);
    }

    private Verdict refused(Lineage other) {
        boolean isNew = refusedId != other.currentId();
        refusedId = other.currentId();
        return isNew ? Verdict.REFUSE : Verdict.IGNORE;
    }

    /** Records that the proxy follows the leader that {@code info} names. */
    void confirm(LeaderInfo info, long nowNanos) {
        lineage = info.lineage().filter(Lineage::isKnown).orElse(lineage);
        confirmedAtNanos = nowNanos;
        groupReportsLineage = info.lineage().isPresent();
        isConfirmedInGracePeriod = true;
        refusal = "";
    }

    /** Returns whether a leader of the followed history was reported at or after {@code nanos}. */
    boolean isConfirmedSince(long nanos) {
        return lineage.isKnown() && confirmedAtNanos - nanos >= 0;
    }

    /** Returns whether the last accepted leader report predates {@code nanos}; false for 0.2, which reports no lineage. */
    boolean isConfirmationOlderThan(long nanos) {
        return groupReportsLineage && confirmedAtNanos - nanos < 0;
    }

    /** Moves to the later history and returns the report of its leader, unless the followed history turned out to have a leader. */
    Optional<LeaderInfo> endGracePeriod() {
        Optional<LeaderInfo> next = successor.filter(_ -> !isConfirmedInGracePeriod);
        successor = Optional.empty();
        lineage = next.flatMap(LeaderInfo::lineage).orElse(lineage);
        return next;
    }

    /** Explains why a leader was refused since the last one was followed; empty if none was. */
    String refusal() {
        return refusal;
    }
}
