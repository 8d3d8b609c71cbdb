package org.uitto.role.internal;

import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.Consequence;
import org.uitto.core.Consequence.DiskStalled;
import org.uitto.core.Consequence.ElectionFailed;
import org.uitto.core.Consequence.EntriesCommitted;
import org.uitto.core.Consequence.HandoverAbandoned;
import org.uitto.core.Consequence.HandoverBegun;
import org.uitto.core.Consequence.LeadershipWon;
import org.uitto.core.Consequence.OtherLeads;
import org.uitto.core.Consequence.Quiesced;
import org.uitto.core.Consequence.ReadsConfirmed;
import org.uitto.core.Consequence.SayLost;
import org.uitto.core.Consequence.SayWon;
import org.uitto.core.Consequence.SnapshotNeeded;
import org.uitto.core.Consequence.Woken;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.TransferAbandoned;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;

/** Handles the {@linkplain Consequence events} of a transition. */
final class TransitionEventHandler implements Consequence.Handler {
    private final RoleContext node;
    private final RaftSetup setup;
    private final ElectionTimeout electionTimeout;
    private final ActorRef<StateMachineNotification> stateMachine;
    private final LogView log;

    TransitionEventHandler(RoleContext node, ElectionTimeout electionTimeout) {
        this.node = node;
        this.setup = node.setup;
        this.electionTimeout = electionTimeout;
        this.stateMachine = setup.stateMachine();
        this.log = node.view().log();
    }

    @Override
    public void onQuiesced(Quiesced quiesced) {
        electionTimeout.stop();
        boolean leads = quiesced.quiescent().leader().equals(setup.self());
        if (!leads || !quiesced.followers().isEmpty()) { // A leader without followers has no one to notify.
            setup.transport().quiesce(quiesced.quiescent(), new TreeSet<>(quiesced.followers()), node.actor.getSelf());
        }
    }

    @Override
    public void onWoken(Woken woken) {
        setup.transport().wake();
        if (!woken.leads()) {
            electionTimeout.restart();
        }
    }

    @Override
    public void onSayWon(SayWon won) {
        node.logger()
                .info(
                        "Node {} was admitted to group {} with storage {}",
                        setup.self(),
                        setup.group(),
                        node.storages().record().own());
    }

    @Override
    public void onSayLost(SayLost lost) {
        node.dropPendingMessages();
        node.logger()
                .error(
                        "Node {} has lost data of group {}: the other members know of data that it stored and no longer has. Was its disk restored from an old copy? The node does not vote until a leader has readmitted it, as storage {}; no action is needed.",
                        setup.self(),
                        setup.group(),
                        node.storages().record().own());
    }

    @Override
    public void onElectionFailed(ElectionFailed failed) {
        electionTimeout.onElectionFailed();
    }

    @Override
    public void onEntriesCommitted(EntriesCommitted committed) {
        stateMachine.tell(new Committed(log.read(committed.firstIndex(), committed.lastIndex(), Long.MAX_VALUE)));
    }

    @Override
    public void onLeadershipWon(LeadershipWon won) {
        int oldest = setup.settings().oldestVersion();
        log.configurationAt(log.last().index() - 1)
                .filter(before -> before.version() < oldest)
                .ifPresent(before -> node.logger()
                        .info(
                                "Node {} raises group {} from protocol version {} to {}",
                                setup.self(),
                                setup.group(),
                                before.version(),
                                oldest));
        electionTimeout.onLeaderKnown();
        stateMachine.tell(new LeadershipGained(
                won.term(), log.read(won.commitIndex() + 1, log.last().index(), Long.MAX_VALUE)));
    }

    @Override
    public void onOtherLeads(OtherLeads other) {
        if (other.leader().isPresent()) {
            electionTimeout.onLeaderKnown();
        }
        stateMachine.tell(new LeaderChanged(other.term(), other.leader()));
    }

    @Override
    public void onHandoverBegun(HandoverBegun begun) {
        stateMachine.tell(new TransferBegun());
    }

    @Override
    public void onHandoverAbandoned(HandoverAbandoned abandoned) {
        stateMachine.tell(new TransferAbandoned());
    }

    @Override
    public void onReadsConfirmed(ReadsConfirmed confirmed) {
        stateMachine.tell(new ReadsReady(confirmed.tickets()));
    }

    @Override
    public void onDiskStalled(DiskStalled stalled) {
        node.logger()
                .warn(
                        "Node {} steps down as leader of group {}: its disk has completed no write for {} ms. The"
                                + " durable index is {}, and the log ends at {}. Its timers were at most {} ms"
                                + " late meanwhile, so the CPUs are not overloaded: check the disk.",
                        setup.self(),
                        setup.group(),
                        TimeUnit.NANOSECONDS.toMillis(stalled.sinceNanos()),
                        stalled.durableIndex(),
                        log.last().index(),
                        TimeUnit.NANOSECONDS.toMillis(node.pauseDetector().maxDelayNanos()));
    }

    @Override
    public void onSnapshotNeeded(SnapshotNeeded needed) {
        node.snapshots().tell(new SnapshotStorage.Fetch(needed.snapshot(), needed.source()));
    }
}
