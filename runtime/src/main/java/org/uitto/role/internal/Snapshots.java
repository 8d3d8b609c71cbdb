package org.uitto.role.internal;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.slf4j.Logger;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.LogView;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftNotice.SnapshotEnded;
import org.uitto.role.internal.RaftNotice.SnapshotInUse;
import org.uitto.role.internal.RaftNotice.SnapshotRestored;
import org.uitto.role.internal.RaftNotice.StateReplaced;

/** The way of snapshots between the state machine of one node and its storage. Decides nothing; not thread-safe. */
final class Snapshots {
    private static final String OVERTAKEN = "a newer one came from the leader meanwhile";

    private final RaftSetup given;
    private final Supplier<Logger> say;
    private final ActorRef storage;
    private final LogView log;

    /** What is being fetched to take the place of the state machine's state. */
    private Optional<SnapshotInfo> replacesState = Optional.empty();

    Snapshots(RaftSetup given, Supplier<Logger> say, ActorRef storage, LogView log) {
        this.given = given;
        this.say = say;
        this.storage = storage;
        this.log = log;
    }

    void tell(SnapshotStorage.Request request) {
        storage.tell(request, ActorRef.noSender());
    }

    /** Has the state stored that the state machine gives, unless the log has gone past it. */
    void save(SnapshotTaken taken) {
        long index = taken.index();
        if (index > log.base().index() && index <= log.last().index()) {
            tell(new SnapshotStorage.Save(
                    log.positionAt(index), log.configurationAt(index).orElse(given.configuration()), taken.draft()));
        } else {
            given.stateMachine().tell(new SnapshotEnded(Optional.of(OVERTAKEN)));
        }
    }

    /** After the decision what to do with this node's own snapshot. */
    void settle(Saved saved) {
        boolean discarded = discardUnlessUsed(saved.snapshot());
        given.stateMachine().tell(new SnapshotEnded(discarded ? Optional.of(OVERTAKEN) : Optional.empty()));
    }

    /** After it is known that this node's own snapshot was not stored. */
    void settle(NotSaved notSaved) {
        say.get()
                .info(
                        "Node {} did not store a snapshot of group {} at {}: {}. It tries again later.",
                        given.self(),
                        given.group(),
                        notSaved.position(),
                        notSaved.reason());
        given.stateMachine().tell(new SnapshotEnded(Optional.of(notSaved.reason())));
    }

    void tellWhichIsInUse() {
        given.stateMachine().tell(new SnapshotInUse(log.snapshot().map(StoredSnapshot::info)));
    }

    /** Gets a snapshot that this node needs for its state, though not for its log. */
    void fetchState(ReplaceState request) {
        replacesState = Optional.of(request.snapshot());
        tell(new SnapshotStorage.Fetch(request.snapshot(), request.source()));
    }

    boolean isToReplaceState(StoredSnapshot snapshot) {
        return replacesState.filter(snapshot.info()::equals).isPresent();
    }

    /**
     * After the decision what to do with a snapshot of another node.
     *
     * @param commitIndex what was committed before that, and told to the state machine
     */
    void settle(Fetched fetched, long commitIndex) {
        boolean replaces = isToReplaceState(fetched.snapshot());
        replacesState = replaces ? Optional.empty() : replacesState;
        if (discardUnlessUsed(fetched.snapshot())) {
            return;
        }
        say.get()
                .info(
                        "Node {} takes over {} of group {} from another node",
                        given.self(),
                        fetched.snapshot().info(),
                        given.group());
        LogPosition position = fetched.snapshot().position();
        SnapshotRestored restored = new SnapshotRestored(position, fetched.bytes());
        given.stateMachine()
                .tell(
                        replaces
                                ? new StateReplaced(
                                        restored, log.read(position.index() + 1, commitIndex, Long.MAX_VALUE))
                                : restored);
    }

    private boolean discardUnlessUsed(StoredSnapshot snapshot) {
        boolean used = log.snapshot().filter(snapshot::equals).isPresent();
        if (!used) {
            tell(new SnapshotStorage.Discard(snapshot));
        }
        return !used;
    }
}
