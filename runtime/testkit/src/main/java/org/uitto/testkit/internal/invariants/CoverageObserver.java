package org.uitto.testkit.internal.invariants;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.AppendEntries;
import org.uitto.core.PeerMessage.InstallSnapshot;
import org.uitto.core.Progress;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.ElectionTimerFired;
import org.uitto.role.internal.RaftInput.LogChanged;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftInput.SnapshotChanged;
import org.uitto.role.internal.RaftInput.TransferLeadership;

/** Records the decisions of one node in a {@link Coverage}. */
public final class CoverageObserver implements NodeObserver {
    private static final Map<Class<?>, String> RULE_NAME_OVERRIDES = Map.of(
            ElectionTimerFired.class, "onElectionTimeout",
            ConfirmReads.class, "onReadRequest",
            TransferLeadership.class, "onTransfer",
            ChangeMembers.class, "onChange");

    private final Coverage coverage;
    private @Nullable RaftInput input;
    private String role = "";

    public CoverageObserver(Coverage coverage) {
        this.coverage = coverage;
    }

    /** Returns the node's role; empty before it has one. */
    public String role() {
        return role;
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        role = nameOf(initial);
        input = null;
        coverage.count(Coverage.Kind.RULE, Coverage.rule(role, "onStarted"));
    }

    @Override
    public void onInput(RaftInput next) {
        input = next;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        String was = nameOf(before);
        role = nameOf(transition.next());
        if (!role.equals(was)) {
            coverage.count(Coverage.Kind.CHANGE, Coverage.change(was, role));
        }
        boolean replicates = transition.sendNow().stream()
                .anyMatch(sent -> sent.message() instanceof AppendEntries || sent.message() instanceof InstallSnapshot);
        if (replicates) {
            coverage.count(Coverage.Kind.RULE, Coverage.rule(was, "replicate"));
        }
        RaftInput cause = input;
        if (before instanceof Leader
                && !before.isQuiescent()
                && transition.next().isQuiescent()) {
            input = null;
            coverage.count(Coverage.Kind.RULE, Coverage.rule(was, "onQuiesce"));
        } else if (cause instanceof PeerEnvelope envelope && detectsRestart(before, transition, envelope.message())) {
            coverage.count(Coverage.Kind.RULE, Coverage.rule(was, "onPeerRestarted"));
        } else if (cause != null) {
            input = null; // Further transitions for the same input come from rules that are counted above.
            countInput(was, before, cause);
        }
    }

    private void countInput(String was, RoleState before, RaftInput cause) {
        if (cause instanceof PeerEnvelope envelope) {
            PeerMessage message = envelope.message();
            coverage.count(
                    Coverage.Kind.MESSAGE,
                    Coverage.message(
                            was, message.getClass().getSimpleName(), Coverage.Term.of(message.term(), before.term())));
        } else {
            coverage.count(Coverage.Kind.RULE, Coverage.rule(was, ruleFor(cause)));
        }
    }

    private static String ruleFor(RaftInput cause) {
        if (cause instanceof LogChanged changed && changed.notice() instanceof Persisted) {
            return "onPersisted";
        } else if (cause instanceof SnapshotChanged changed && changed.notice() instanceof Saved) {
            return "onSnapshotSaved";
        } else if (cause instanceof SnapshotChanged changed && changed.notice() instanceof Fetched) {
            return "onSnapshotFetched";
        }
        String own = "on" + cause.getClass().getSimpleName();
        return RULE_NAME_OVERRIDES.getOrDefault(cause.getClass(), own);
    }

    /**
     * Returns whether this is the transition in which a leader records a peer's restart, before it handles the peer's
     * message.
     */
    public static boolean detectsRestart(RoleState before, Transition transition, PeerMessage message) {
        if (!(before instanceof Leader was && transition.next() instanceof Leader is)) {
            return false;
        }
        Progress known = was.progress().get(message.from());
        Progress next = is.progress().get(message.from());
        return known != null
                && next != null
                && known.trust() != next.trust()
                && (next.trust() == Progress.Trust.RESTARTED
                        || (next.trust() == Progress.Trust.NEWCOMER
                                && !(message instanceof PeerMessage.AppendEntriesReply)));
    }

    private static String nameOf(RoleState state) {
        return state.getClass().getSimpleName();
    }
}
