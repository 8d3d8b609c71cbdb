package org.uitto.internal.hosting;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.history.HistoryStore;
import org.uitto.journal.JournalScrubber;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogMutation;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.StorageRecord;
import org.uitto.log.internal.LogRewriter;
import org.uitto.log.internal.Tombstone;
import org.uitto.log.store.LogNotice;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.RunTask;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;

/**
 * Deletes the data of a group that this node has left. Runs in place of the replica, so that nothing else uses that data. The log is replaced by a
 * {@link Tombstone} first, so after a crash the deletion is repeated.
 */
final class ReplicaDeletion {
    /**
     * A decision of {@link RemovalCheck}.
     *
     * @param last the end of the log before the leader was asked. If it has changed, the node may be a member again, and nothing is deleted
     * @param members the leader's committed configuration
     */
    record Order(GroupId group, LogPosition last, Configuration members) {}

    private final NodeEnvironment environment;
    private final ActorContext<ReplicaInput> context;
    private final Order order;
    private final NodeId self;
    private final RandomGenerator random;
    private final String logId;
    private final org.apache.pekko.actor.ActorRef log;
    private final Runnable restart;

    private ReplicaDeletion(
            NodeEnvironment environment, ActorContext<ReplicaInput> context, Order order, Runnable restart) {
        this.environment = environment;
        this.context = context;
        this.order = order;
        this.restart = restart;
        this.self = environment.settings().node().orElseThrow();
        this.random = environment.newRandom();
        this.logId = LogStore.persistenceId(order.group(), self, 1);
        this.log = Adapter.actorOf(
                context,
                LogStore.props(
                        logId,
                        random::nextLong,
                        context.messageAdapter(LogNotice.class, notice -> new RunTask(() -> onLog(notice)))));
    }

    /** @param restart replaces this actor by a replica; called after a success and after a failure */
    static Behavior<ReplicaInput> create(NodeEnvironment environment, Order order, Runnable restart) {
        return Behaviors.setup(context ->
                Behaviors.receiveMessage(new ReplicaDeletion(environment, context, order, restart)::onMessage));
    }

    private Behavior<ReplicaInput> onMessage(ReplicaInput message) {
        switch (message) {
            case RunTask step -> step.task().run();
            case ReplicaInput.GetReplicaStatus request -> request.reply(status());
            case ReplicaInput.RequestTransfer request ->
                request.replyTo().tell(new TransferOutcome(TransferOutcome.Result.NOT_LEADER, Optional.empty()));
            default -> {} // A replica that is being deleted serves nothing else.
        }
        return message instanceof ReplicaInput.StopReplica ? Behaviors.stopped() : Behaviors.same();
    }

    private void onLog(LogNotice notice) {
        if (notice instanceof LogNotice.LogFailed failed) {
            onFailure(failed.cause());
        } else if (notice instanceof LogNotice.Recovered recovered) {
            writeTombstone(recovered);
        } else if (((LogNotice.Persisted) notice).last().equals(Tombstone.DELETING)) {
            context.pipeToSelf(
                    deleteData(),
                    (_, failure) -> new RunTask(failure == null ? this::markDeleted : () -> onFailure(failure)));
        } else {
            environment
                    .placementLog()
                    .info("Node {} has deleted its data of group {}, which it has left", self, order.group());
            restart.run();
        }
    }

    /** The node forgets what it has acknowledged, so it needs a new storage id. Without the identity, it can also join a recovered group. */
    private void writeTombstone(LogNotice.Recovered recovered) {
        if (!recovered.log().last().equals(order.last())) {
            restart.run();
            return;
        }
        StorageRecord storage = new StorageRecord(
                StorageId.drawn(random.nextLong()),
                StorageRecord.Admission.NEWCOMER,
                recovered.storage().peers(),
                Optional.empty());
        write(
                1,
                new LogMutation.LogDiscarded(),
                new LogMutation.Started(
                        recovered.start().incarnation(), recovered.start().nonce()),
                new LogMutation.TermAndVoteSaved(recovered.saved()),
                new LogMutation.StorageSaved(storage),
                LogRewriter.configurationEntry(LogPosition.ZERO, 0, order.members()));
    }

    private CompletionStage<Void> deleteData() {
        return CompletableFuture.allOf(
                        delete(logId, 1), // The last event is the tombstone.
                        deleteAllButLog(environment, order.group(), id -> delete(id, 0)))
                .thenCompose(_ -> scrubJournal(environment));
    }

    /** Deletes this node's snapshots and retained events of {@code group}, passing each persistence id to {@code delete}. */
    static CompletableFuture<Void> deleteAllButLog(
            NodeEnvironment environment, GroupId group, Function<String, CompletableFuture<Void>> delete) {
        NodeId self = environment.settings().node().orElseThrow();
        List<CompletableFuture<Void>> parts = new ArrayList<>();
        parts.add(delete.apply(SnapshotStorage.slotId(group, self, 0)));
        parts.add(delete.apply(SnapshotStorage.slotId(group, self, 1)));
        parts.add(environment.snapshotFolders(group).deleteAll().toCompletableFuture());
        HistoryStore.persistenceIds(group, self).forEach(id -> parts.add(delete.apply(id)));
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new));
    }

    /** Removes the bytes of deleted events from the journal's files. */
    static CompletionStage<Void> scrubJournal(NodeEnvironment environment) {
        org.apache.pekko.actor.ActorSystem system = Adapter.toClassic(environment.system());
        return JournalScrubber.of(system).scrub(system.settings().config().getString(LogStore.JOURNAL_SETTING));
    }

    private CompletableFuture<Void> delete(String persistenceId, int keptCount) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Adapter.actorOf(context, PersistentDataDeleter.props(persistenceId, keptCount, done));
        return done;
    }

    private void markDeleted() {
        write(2, LogRewriter.configurationEntry(Tombstone.DELETING, 0, order.members()));
    }

    private void write(long number, LogMutation... mutations) {
        log.tell(new LogStore.Write(number, List.of(mutations)), org.apache.pekko.actor.ActorRef.noSender());
    }

    private void onFailure(Throwable cause) {
        environment
                .log()
                .warn(
                        "Node {} cannot delete its data of group {}, which it has left: {}. It will retry. If its journal is corrupt, stop the node, delete its data and start it again.",
                        self,
                        order.group(),
                        StageFailures.causeOf(cause).toString());
        restart.run();
    }

    private ReplicaStatus status() {
        return ReplicaStatus.of(
                new GroupStatus(
                        order.group(),
                        self,
                        0,
                        GroupStatus.Role.NEWCOMER,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        new LogStatus(LogPosition.ZERO, Tombstone.DELETING, 0, 0, Optional.empty(), 0, 0),
                        new DiskStatus(0, 0, 0),
                        order.members(),
                        1,
                        List.of(),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        environment.settings().raft().version(),
                        false),
                0);
    }
}
