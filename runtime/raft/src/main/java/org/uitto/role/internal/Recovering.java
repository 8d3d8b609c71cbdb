package org.uitto.role.internal;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.log.LogMutation.LogDiscarded;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.SnapshotNotice;
import org.uitto.log.store.SnapshotNotice.Loaded;
import org.uitto.log.store.SnapshotNotice.Unreadable;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.log.store.SnapshotStorage.StorageSetup;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.LogChanged;
import org.uitto.role.internal.RaftInput.SnapshotChanged;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;

/**
 * The phase in which a replica recovers its log and snapshot from disk. Followed by {@link FollowerBehavior} or
 * {@link RejoiningBehavior}, or by {@link Halted} if recovery fails. Peer messages are dropped meanwhile; the peers
 * resend them.
 */
final class Recovering extends AbstractBehavior<RaftInput> {
    private final RaftSetup setup;
    private final TimerScheduler<RaftInput> timers;
    private final ActorRef<LogNotice> notices;
    private org.apache.pekko.actor.ActorRef logStore;
    private int generation = 1;
    private final org.apache.pekko.actor.ActorRef snapshots;
    private @Nullable Recovered recovered;

    Recovering(RaftSetup setup, ActorContext<RaftInput> context, TimerScheduler<RaftInput> timers) {
        super(context);
        this.setup = setup;
        this.timers = timers;
        this.notices = context.messageAdapter(LogNotice.class, LogChanged::new);
        this.logStore = openLog();
        ActorRef<SnapshotNotice> snapshotNotices = context.messageAdapter(SnapshotNotice.class, SnapshotChanged::new);
        this.snapshots = spawn(
                SnapshotStorage.props(snapshotStorageSetup(), setup.folders()::ownedFiles, snapshotNotices),
                PeerTransport.SNAPSHOTS);
    }

    private org.apache.pekko.actor.ActorRef openLog() {
        String persistenceId = LogStore.persistenceId(setup.group(), setup.self(), generation);
        Props log = LogStore.props(persistenceId, setup.random()::nextLong, notices, setup.observer()::log);
        return spawn(log, logStoreName(generation));
    }

    /** Spawns a child on this actor's dispatcher, because the application may block the default one. */
    private org.apache.pekko.actor.ActorRef spawn(Props child, String name) {
        return Adapter.actorOf(
                getContext(),
                child.withDispatcher(Adapter.toClassic(getContext()).props().dispatcher()),
                name);
    }

    /** Returns the actor name of the store of a generation of the log. */
    static String logStoreName(int generation) {
        return "log-" + generation;
    }

    private StorageSetup snapshotStorageSetup() {
        return new StorageSetup(
                setup.group(),
                setup.self(),
                setup.settings().snapshotPartBytes(),
                setup.settings().snapshotChunkBytes(),
                setup.settings().snapshotBufferBytes(),
                setup.transport()::send,
                setup.clock(),
                setup.observer()::log);
    }

    @Override
    public Receive<RaftInput> createReceive() {
        return newReceiveBuilder().onAnyMessage(this::onInput).build();
    }

    private Behavior<RaftInput> onInput(RaftInput input) {
        return switch (input) {
            case LogChanged changed -> onLog(changed);
            case SnapshotChanged changed -> onSnapshot(changed);
            case GetStatus request -> onGetStatus(request);
            case TransferLeadership request -> onTransferLeadership(request);
            case ChangeMembers request -> onChangeMembers(request);
            case RaftInput.ForRole _, RaftInput.RequestReadIndex _, RaftInput.PeerEnvelope _, RaftInput.StartPermit _ ->
                this;
        };
    }

    private Behavior<RaftInput> onLog(LogChanged changed) {
        if (changed.notice() instanceof LogFailed failed) {
            return failed.damaged() && !isAlone() ? startNewGeneration(failed) : halt(failed.reason(), failed.cause());
        } else if (changed.notice() instanceof Persisted) {
            return start(Objects.requireNonNull(recovered), Optional.empty()); // The log has been discarded.
        }
        Recovered log = (Recovered) changed.notice();
        recovered = log;
        Optional<StoredSnapshot> snapshot = log.log().snapshot();
        if (snapshot.isEmpty()) {
            return start(log, Optional.empty());
        }
        snapshots.tell(new SnapshotStorage.Load(snapshot.get()), org.apache.pekko.actor.ActorRef.noSender());
        return this;
    }

    private Behavior<RaftInput> onSnapshot(SnapshotChanged changed) {
        if (changed.notice() instanceof Loaded loaded && recovered != null) {
            return start(recovered, Optional.of(loaded));
        } else if (changed.notice() instanceof Unreadable unreadable) {
            return unreadable.damaged() && !isAlone() && recovered != null
                    ? discardLog(recovered, unreadable.reason())
                    : halt(unreadable.reason(), unreadable.cause());
        }
        throw new IllegalStateException(
                "Unexpected message from the snapshot store while the replica is loading its log at startup: "
                        + changed.notice());
    }

    private boolean isAlone() {
        return setup.configuration().isMember(setup.self())
                && setup.configuration().peersOf(setup.self()).isEmpty();
    }

    /**
     * Starts over with an empty log. What this node has acknowledged is no longer known, so it rejoins and gets all
     * data from its peers. The old journal events are kept for inspection.
     */
    private Behavior<RaftInput> startNewGeneration(LogFailed failed) {
        logRebuild(failed.reason());
        generation++;
        logStore = openLog();
        return this;
    }

    /** Discards a log whose snapshot is corrupt, since it is useless without it. The term and vote are kept. */
    private Behavior<RaftInput> discardLog(Recovered log, String reason) {
        logRebuild(reason);
        StorageId storageId = StorageId.drawn(setup.random().nextLong());
        StorageRecord renamed = log.storage().withNewStorageId(storageId);
        NodeIncarnation start = new NodeIncarnation(
                storageId, log.start().incarnation(), log.start().nonce());
        recovered = new Recovered(new InMemoryLog(), log.saved(), renamed, start);
        logStore.tell(
                new LogStore.Write(1, List.of(new LogDiscarded(), new StorageSaved(renamed))),
                Adapter.toClassic(getContext().getSelf()));
        return this;
    }

    private void logRebuild(String reason) {
        setup.observer()
                .log(getContext().getLog())
                .error(
                        "Node {} cannot use its data of group {}: {} It is rebuilt from the other members, and"
                                + " does not vote until a leader has readmitted it; no action is needed.",
                        setup.self(),
                        setup.group(),
                        reason);
    }

    private Behavior<RaftInput> start(Recovered log, Optional<Loaded> snapshot) {
        Optional<UnsupportedProtocolVersionException> outdated = log.log()
                .configurationAt(Long.MAX_VALUE)
                .flatMap(configuration -> UnsupportedProtocolVersionException.of(setup, configuration));
        if (outdated.isPresent()) {
            return refuse(outdated.get().reason(), outdated.get());
        }
        // A snapshot contains only committed entries (paper §7).
        long commitIndex =
                snapshot.map(loaded -> loaded.snapshot().position().index()).orElse(0L);
        RoleState initial = log.storage().admitted()
                ? new Follower(log.saved(), commitIndex, Optional.empty())
                : new Newcomer(log.saved(), commitIndex, Optional.empty(), Set.of());
        RoleContext node = new RoleContext(setup, getContext(), timers, logStore, snapshots, log);
        setup.observer().onStarted(initial, log.log());
        snapshot.ifPresent(loaded ->
                setup.stateMachine().tell(new SnapshotRestored(loaded.snapshot().position(), loaded.bytes())));
        setup.stateMachine()
                .tell(new StateMachineNotification.LogRecovered(log.log().last()));
        return node.start(initial);
    }

    private Behavior<RaftInput> halt(String reason, Throwable cause) {
        Behavior<RaftInput> refused = refuse(reason, cause);
        setup.observer().onStorageFailed(cause);
        return refused;
    }

    private Behavior<RaftInput> refuse(String reason, Throwable cause) {
        setup.observer()
                .log(getContext().getLog())
                .error("Node {} cannot start its replica of group {}: {}", setup.self(), setup.group(), reason, cause);
        setup.observer().onRefused(reason, cause);
        setup.stateMachine().tell(new StateMachineNotification.ParticipationEnded(reason));
        return Halted.behavior(StatusReport.withoutLog(setup, GroupStatus.Role.HALTED, Optional.of(reason)));
    }

    private Behavior<RaftInput> onTransferLeadership(TransferLeadership request) {
        request.onReply().accept(TransferReply.NOT_LEADER);
        return this;
    }

    private Behavior<RaftInput> onChangeMembers(ChangeMembers request) {
        request.onReply().accept(new ChangeReply.NotLeader());
        return this;
    }

    private Behavior<RaftInput> onGetStatus(GetStatus request) {
        request.replyTo().tell(StatusReport.withoutLog(setup, GroupStatus.Role.RECOVERING, Optional.empty()));
        return this;
    }
}
