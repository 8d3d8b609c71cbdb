package org.uitto.backup.internal.source;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.Patterns;
import org.uitto.backup.KeeperMessage.Entries;
import org.uitto.backup.KeeperMessage.Extent;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.backup.KeeperMessage.GetExtent;
import org.uitto.backup.KeeperMessage.GetPiece;
import org.uitto.backup.KeeperMessage.Piece;
import org.uitto.backup.KeeperMessage.Question;
import org.uitto.backup.internal.BackupLayout;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.history.EventPage;
import org.uitto.kryo.MessageRoom;
import org.uitto.log.GroupId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.pieces.LargeMessages;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Serves the snapshots and logs of a node's groups to backup clients. There is one per node. It only forwards requests
 * to the actors that have the data and keeps no state, so a slow client costs the node nothing.
 */
public final class BackupSource extends AbstractBehavior<Question> {
    /** The actor's name on every node. */
    public static final String NAME = "uitto-keeper";

    /** The payload size of a reply, unless the maximum frame size is smaller. */
    private static final int CHUNK_BYTES = 128 * 1024;

    /**
     * The time after which a request that a slow disk or a busy replica has not replied to is dropped. The client
     * retries.
     */
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final String cluster;
    private final int chunkBytes;
    private final BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history;
    private final LargeMessages messages;

    /** Runs the reply callbacks. With the default executor, each would get a new thread on a machine with two cores. */
    private final Executor executor;

    private final Function<GroupId, Optional<ActorPath>> replicas;
    private final Function<GroupId, CompletionStage<String>> errors;
    private final Supplier<List<String>> nodes;

    private BackupSource(
            ActorContext<Question> context,
            Supplier<List<String>> nodes,
            Function<GroupId, Optional<ActorPath>> replicas,
            Function<GroupId, CompletionStage<String>> errors,
            BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history) {
        super(context);
        this.nodes = nodes;
        this.errors = errors;
        Config config = context.getSystem().settings().config();
        this.cluster = config.getString("uitto.cluster");
        this.chunkBytes = MessageRoom.atMost(CHUNK_BYTES, config);
        this.history = history;
        this.replicas = replicas;
        this.messages = LargeMessages.get(context.getSystem());
        this.executor = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * Creates the backup source of a node.
     *
     * @param nodes returns the addresses of the cluster's nodes
     * @param replicas returns the path of a group's replica
     * @param errors returns why a replica's state must not be copied, or an empty string if it may be
     * @param history reads a replica's events from an index on; empty if this node keeps none
     */
    public static Behavior<Question> create(
            Supplier<List<String>> nodes,
            Function<GroupId, Optional<ActorPath>> replicas,
            Function<GroupId, CompletionStage<String>> errors,
            BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history) {
        return Behaviors.supervise(Behaviors.<Question>setup(
                        context -> new BackupSource(context, nodes, replicas, errors, history)))
                .onFailure(SupervisorStrategy.restart()); // A malformed request must not stop the actor.
    }

    @Override
    public Receive<Question> createReceive() {
        OperatorAccess access = OperatorAccess.get(getContext().getSystem());
        return newReceiveBuilder()
                .onMessage(
                        Question.class,
                        request -> access.backupRefusal(request, request.replyTo(), nodes.get())
                                .isPresent(),
                        _ -> this)
                .onMessage(GetExtent.class, this::onGetExtent)
                .onMessage(
                        GetEntries.class,
                        request -> request.lastIndex() == GetEntries.EVENT_HISTORY,
                        this::onGetHistory)
                .onMessage(GetEntries.class, this::onGetEntries)
                .onMessage(GetPiece.class, this::onGetPiece)
                .build();
    }

    private Optional<ActorSelection> raft(Question request) {
        return replicas.apply(request.group())
                .map(replica -> Adapter.toClassic(getContext()).actorSelection(replica.child(PeerTransport.RAFT)));
    }

    private Optional<ActorSelection> snapshots(Question request) {
        return replicas.apply(request.group())
                .map(replica -> Adapter.toClassic(getContext())
                        .actorSelection(replica.child(PeerTransport.RAFT).child(PeerTransport.SNAPSHOTS)));
    }

    private Behavior<Question> onGetExtent(GetExtent request) {
        raft(request).ifPresent(raft -> {
            CompletionStage<Object> status = CompletionStageConverter.direct(Patterns.askWithReplyTo(
                    raft, replyTo -> new RaftInput.GetStatus(Adapter.toTyped(replyTo)), REQUEST_TIMEOUT));
            CompletionStage<Object> snapshot = CompletionStageConverter.direct(Patterns.askWithReplyTo(
                    snapshots(request).orElseThrow(),
                    replyTo -> new SnapshotStorage.Describe(Adapter.toTyped(replyTo)),
                    REQUEST_TIMEOUT));
            errors.apply(request.group())
                    .thenCompose(error -> status.thenAcceptBothAsync(
                            snapshot,
                            (groupStatus, described) -> request.replyTo()
                                    .tell(extent((GroupStatus) groupStatus, error.isEmpty(), (SnapshotStorage.Described)
                                            described)),
                            executor));
        });
        return this;
    }

    private Extent extent(GroupStatus status, boolean isStateIntact, SnapshotStorage.Described snapshot) {
        return new Extent(
                cluster,
                status.node().value(),
                status.role() == GroupStatus.Role.LEADER,
                isStateIntact
                        && status.trouble().isEmpty()
                        && status.role() != GroupStatus.Role.RECOVERING
                        && status.role() != GroupStatus.Role.HALTED,
                status.log().base(),
                status.log().last(),
                status.commitIndex(),
                status.configuration().toBytes(),
                snapshot.inUse().map(BackupLayout::ofSnapshot).orElse(new byte[0]));
    }

    private Behavior<Question> onGetEntries(GetEntries request) {
        raft(request)
                .ifPresent(raft -> Patterns.askWithReplyTo(
                                raft,
                                replyTo -> new RaftInput.GetEntries(
                                        request.firstIndex(),
                                        request.lastIndex(),
                                        chunkBytes,
                                        Adapter.toTyped(replyTo)),
                                REQUEST_TIMEOUT)
                        .thenAcceptAsync(found -> tell(request, (RaftInput.Entries) found), executor));
        return this;
    }

    /** Replies through {@link LargeMessages}, because a single entry may exceed the frame size. */
    private void tell(GetEntries request, RaftInput.Entries found) {
        byte[] batches = BackupLayout.ofBatches(found.batches());
        messages.tell(request.replyTo(), new Entries(found.firstIndex(), batches), batches.length);
    }

    private Behavior<Question> onGetHistory(GetEntries request) {
        history.apply(request.group(), request.firstIndex())
                .thenAcceptAsync(
                        page -> {
                            byte[] bytes = page.map(EventPage::toBytes).orElse(new byte[0]);
                            messages.tell(request.replyTo(), new Entries(request.firstIndex(), bytes), bytes.length);
                        },
                        executor);
        return this;
    }

    private Behavior<Question> onGetPiece(GetPiece request) {
        SnapshotInfo requested = BackupLayout.toSnapshot(request.snapshot());
        snapshots(request)
                .ifPresent(snapshots -> Patterns.askWithReplyTo(
                                snapshots,
                                replyTo -> new SnapshotStorage.ReadPiece(
                                        requested, request.offset(), chunkBytes, true, Adapter.toTyped(replyTo)),
                                REQUEST_TIMEOUT)
                        .thenAcceptAsync(found -> tell(request, (SnapshotStorage.Piece) found), executor));
        return this;
    }

    private static void tell(GetPiece request, SnapshotStorage.Piece found) {
        request.replyTo().tell(new Piece(found.bytes().toArrayUnsafe()));
    }
}
