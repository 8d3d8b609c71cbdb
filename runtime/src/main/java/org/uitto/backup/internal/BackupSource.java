package org.uitto.backup.internal;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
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
import org.uitto.concurrent.internal.Stages;
import org.uitto.history.EventPage;
import org.uitto.kryo.MessageRoom;
import org.uitto.log.GroupId;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.pieces.LargeMessages;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.tls.internal.OperatorAccess;

/**
 * Shows what a node keeps of its groups, snapshot and log, to whoever makes a backup. One for each node. It only hands questions on to the
 * actors that have the answers, and keeps nothing: who is slow costs the node nothing.
 */
public final class BackupSource extends AbstractBehavior<Question> {
    /** Its name on each node. */
    public static final String NAME = "uitto-keeper";

    /** How much a message carries, unless that is too much for it. */
    private static final int PIECE_BYTES = 128 * 1024;

    /** A question that a slow disk or a busy replica has not answered by then is forgotten: ask it again. */
    public static final Duration PATIENCE = Duration.ofSeconds(10);

    private final String cluster;
    private final int pieceBytes;
    private final BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history;
    private final LargeMessages messages;

    /** Where answers are passed on. Left to Java, each would get a new thread on a machine with two cores. */
    private final Executor threads;

    private final Function<GroupId, Optional<ActorPath>> replicas;
    private final Function<GroupId, CompletionStage<String>> troubles;

    private BackupSource(
            ActorContext<Question> context,
            Function<GroupId, Optional<ActorPath>> replicas,
            Function<GroupId, CompletionStage<String>> troubles,
            BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history) {
        super(context);
        this.troubles = troubles;
        Config config = context.getSystem().settings().config();
        this.cluster = config.getString("uitto.cluster");
        this.pieceBytes = MessageRoom.atMost(PIECE_BYTES, config);
        this.history = history;
        this.replicas = replicas;
        this.messages = LargeMessages.get(context.getSystem());
        this.threads = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /**
     * A keeper of a node's groups.
     *
     * @param replicas where the replica of a group runs
     * @param troubles why the state of a replica should not be copied; an empty text if it may
     * @param history reads a replica's events from an index on; empty if this node keeps none
     */
    public static Behavior<Question> create(
            Function<GroupId, Optional<ActorPath>> replicas,
            Function<GroupId, CompletionStage<String>> troubles,
            BiFunction<GroupId, Long, CompletionStage<Optional<EventPage>>> history) {
        return Behaviors.supervise(
                        Behaviors.<Question>setup(context -> new BackupSource(context, replicas, troubles, history)))
                .onFailure(SupervisorStrategy.restart()); // A question that makes no sense is no reason to end.
    }

    @Override
    public Receive<Question> createReceive() {
        OperatorAccess access = OperatorAccess.get(getContext().getSystem());
        return newReceiveBuilder()
                .onMessage(Question.class, question -> access.refusal(question).isPresent(), refused -> this)
                .onMessage(GetExtent.class, this::onGetExtent)
                .onMessage(
                        GetEntries.class,
                        question -> question.lastIndex() == GetEntries.EVENT_HISTORY,
                        this::onGetHistory)
                .onMessage(GetEntries.class, this::onGetEntries)
                .onMessage(GetPiece.class, this::onGetPiece)
                .build();
    }

    private Optional<ActorSelection> raft(Question question) {
        return replicas.apply(question.group())
                .map(replica -> Adapter.toClassic(getContext()).actorSelection(replica.child(PeerTransport.RAFT)));
    }

    private Optional<ActorSelection> snapshots(Question question) {
        return replicas.apply(question.group())
                .map(replica -> Adapter.toClassic(getContext())
                        .actorSelection(replica.child(PeerTransport.RAFT).child(PeerTransport.SNAPSHOTS)));
    }

    private Behavior<Question> onGetExtent(GetExtent question) {
        raft(question).ifPresent(raft -> {
            CompletionStage<Object> status = Stages.direct(Patterns.askWithReplyTo(
                    raft, answer -> new RaftInput.GetStatus(Adapter.toTyped(answer)), PATIENCE));
            CompletionStage<Object> snapshot = Stages.direct(Patterns.askWithReplyTo(
                    snapshots(question).orElseThrow(),
                    answer -> new SnapshotStorage.Describe(Adapter.toTyped(answer)),
                    PATIENCE));
            troubles.apply(question.group())
                    .thenCompose(trouble -> status.thenAcceptBothAsync(
                            snapshot,
                            (stands, described) -> question.replyTo()
                                    .tell(extent((GroupStatus) stands, trouble.isEmpty(), (SnapshotStorage.Described)
                                            described)),
                            threads));
        });
        return this;
    }

    private Extent extent(GroupStatus status, boolean isStateSound, SnapshotStorage.Described snapshot) {
        return new Extent(
                cluster,
                status.node().value(),
                status.role() == GroupStatus.Role.LEADER,
                isStateSound
                        && status.trouble().isEmpty()
                        && status.role() != GroupStatus.Role.RECOVERING
                        && status.role() != GroupStatus.Role.HALTED,
                status.log().base(),
                status.log().last(),
                status.commitIndex(),
                status.configuration().toBytes(),
                snapshot.inUse().map(BackupLayout::ofSnapshot).orElse(new byte[0]));
    }

    private Behavior<Question> onGetEntries(GetEntries question) {
        raft(question)
                .ifPresent(raft -> Patterns.askWithReplyTo(
                                raft,
                                answer -> new RaftInput.GetEntries(
                                        question.firstIndex(),
                                        question.lastIndex(),
                                        pieceBytes,
                                        Adapter.toTyped(answer)),
                                PATIENCE)
                        .thenAcceptAsync(found -> tell(question, (RaftInput.Entries) found), threads));
        return this;
    }

    /** One entry may be larger than a message. */
    private void tell(GetEntries question, RaftInput.Entries found) {
        byte[] batches = BackupLayout.ofBatches(found.batches());
        messages.tell(question.replyTo(), new Entries(found.firstIndex(), batches), batches.length);
    }

    private Behavior<Question> onGetHistory(GetEntries question) {
        history.apply(question.group(), question.firstIndex())
                .thenAcceptAsync(
                        page -> {
                            byte[] bytes = page.map(EventPage::toBytes).orElse(new byte[0]);
                            messages.tell(question.replyTo(), new Entries(question.firstIndex(), bytes), bytes.length);
                        },
                        threads);
        return this;
    }

    private Behavior<Question> onGetPiece(GetPiece question) {
        SnapshotInfo wanted = BackupLayout.toSnapshot(question.snapshot());
        snapshots(question)
                .ifPresent(snapshots -> Patterns.askWithReplyTo(
                                snapshots,
                                answer -> new SnapshotStorage.ReadPiece(
                                        wanted, question.offset(), pieceBytes, Adapter.toTyped(answer)),
                                PATIENCE)
                        .thenAcceptAsync(found -> tell(question, (SnapshotStorage.Piece) found), threads));
        return this;
    }

    private static void tell(GetPiece question, SnapshotStorage.Piece found) {
        question.replyTo().tell(new Piece(found.bytes().toArrayUnsafe()));
    }
}
