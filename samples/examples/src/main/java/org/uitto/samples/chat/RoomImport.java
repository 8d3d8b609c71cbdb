package org.uitto.samples.chat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.Table;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.GroupCopy;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.Consistency;

/**
 * Copies the rooms of {@link OldGroups} into the tables, before a node accepts browsers. The tables serve once all nodes
 * run this release, so the old groups no longer change by then. Every step can be repeated, also by several nodes at once.
 */
final class RoomImport {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Records that an import has completed. */
    @Table("ChatImport")
    record Completed() {}

    record IsCompleted() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return tx.get(Completed.class, OldGroups.DIRECTORY).isPresent();
        }
    }

    record Complete() implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            new Room.Open(Room.LOBBY, "Lobby").run(tx);
            tx.put(Completed.class, OldGroups.DIRECTORY, new Completed());
            return true;
        }
    }

    /** Appends the messages that their sessions do not have yet. They keep their sequence numbers if these are free. */
    record Copy(String room, List<OldGroups.Message> messages) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            for (OldGroups.Message old : messages) {
                if (old.number() > ChatMessage.Session.lastNumber(tx, room, old.session())) {
                    long last = tx.get(Room.class, room).orElseThrow().lastSequence();
                    long sequence = Math.max(last + 1, old.sequence());
                    new ChatMessage(sequence, old.atMillis(), old.session(), old.number(), old.author(), old.text())
                            .appendTo(tx, room);
                }
            }
            return true;
        }
    }

    private final Raft raft;
    private final BlockingTransactions transactions;
    private final Set<String> started = new HashSet<>();

    RoomImport(ActorSystem<?> system) {
        this.raft = Raft.get(system);
        this.transactions = Transactions.of(system).blocking();
    }

    /** Blocks until the tables have the lobby and all old rooms. After a failure, call it again. */
    void run() {
        // Before the upgrade, the cluster may have gone back to 0.8 and taken further messages there.
        if (transactions.read(new IsCompleted()) && isUpgraded()) {
            return;
        }
        if (hasOldGroups()) {
            start(OldGroups.DIRECTORY, ReplicatedActor.of(OldGroups.DIRECTORY, OldGroups.Directory::new));
            List<OldGroups.RoomOpened> rooms =
                    read(OldGroups.DIRECTORY, OldGroups.GetRooms::new).rooms();
            rooms.forEach(room -> start(room.group(), ReplicatedActor.of(room.group(), OldGroups.OldRoom::new)));
            rooms.forEach(this::copy);
        }
        transactions.call(new Complete());
    }

    private boolean isUpgraded() {
        return Chat.logOf(raft.operations()
                        .statuses(TIMEOUT)
                        .toCompletableFuture()
                        .join())
                .filter(log -> log.configuration().version() >= ProtocolVersion.NINTH)
                .isPresent();
    }

    /** Asks the nodes' journals, because starting a group would create it. */
    private boolean hasOldGroups() {
        GroupId group = new GroupId(OldGroups.DIRECTORY);
        List<GroupCopy> copies = raft
                .operations()
                .census()
                .take(raft.operations().contacts(), CensusScope.of(group), Duration.ofSeconds(3))
                .toCompletableFuture()
                .join()
                .nodes()
                .values()
                .stream()
                .map(node -> node.copyOf(group))
                .toList();
        if (copies.stream().anyMatch(GroupCopy::hasData)) {
            return true;
        } else if (2 * copies.stream().filter(GroupCopy::mayHaveData).count() > copies.size()) {
            throw new IllegalStateException("Too few nodes have replied whether they store rooms of Uitto 0.8");
        }
        return false;
    }

    private void start(String group, ReplicatedActor<?> actor) {
        if (started.add(group)) {
            raft.start(actor);
        }
    }

    private void copy(OldGroups.RoomOpened room) {
        String id = transactions.call(new Room.Open(room.room(), room.title()));
        for (List<OldGroups.Message> block = blockAfter(room, 0);
                !block.isEmpty();
                block = blockAfter(room, block.getLast().sequence())) {
            transactions.call(new Copy(id, block));
        }
    }

    private List<OldGroups.Message> blockAfter(OldGroups.RoomOpened room, long sequence) {
        return read(room.group(), (ActorRef<OldGroups.Block> replyTo) -> new OldGroups.GetBlock(sequence, replyTo))
                .messages();
    }

    private <Reply> Reply read(String group, Function<ActorRef<Reply>, Object> command) {
        return raft.read(group, Consistency.linearizable(), command, TIMEOUT)
                .toCompletableFuture()
                .join();
    }
}
