package org.uitto.history;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.jspecify.annotations.Nullable;
import org.uitto.history.HistoryStore.HistorySetup;
import org.uitto.log.store.internal.LogJournalActor;

/**
 * A {@link HistoryStore} whose pages can be rewritten. A journal deletes only prefixes, so the pages alternate between
 * two slots, each a store with its own persistence id. A rewrite copies them to the spare slot while the current one
 * continues to serve reads and writes, switches with one journal event of this actor, and then empties the old slot. A
 * crash before the switch leaves the history as it was.
 *
 * <p>Accepts {@link HistoryStore.Add} and {@link HistoryStore.Find}. Stops if the current store or its own journal fails.
 */
@InternalApi
public final class RewritableHistory extends LogJournalActor {
    /**
     * Replaces each page, including those that are added until it is done. Only one rewrite may be in progress.
     *
     * @param change must keep the range of a page; called on this actor's thread
     * @param maxPages the number of pages to keep, from the end
     * @param done completes when the old pages are deleted from the journal
     */
    public record Rewrite(UnaryOperator<EventPage> change, OptionalInt maxPages, CompletableFuture<Void> done)
            implements NoSerializationVerificationNeeded {}

    /**
     * The record of the latest completed purge of a replica's disk, which is stored together with the slot.
     *
     * @param index the index of the last erasure that it covers
     * @param storage the id of the log that it has purged
     */
    public record PurgeMark(long index, long storage) {
        static final PurgeMark NONE = new PurgeMark(0, 0);
    }

    /** Requests the mark; its index is 0 if there is none. */
    public record GetMark(CompletableFuture<PurgeMark> found) implements NoSerializationVerificationNeeded {}

    /** Replaces the mark. */
    public record SetMark(PurgeMark mark, CompletableFuture<Void> stored)
            implements NoSerializationVerificationNeeded {}

    /** A continuation that runs inside this actor. */
    private record Task(Runnable step) implements NoSerializationVerificationNeeded {}

    /** The layout of an event: version (1 byte), slot (1 byte), index and storage of the mark (8 bytes each). */
    private static final int EVENT_BYTES = 2 + 2 * Long.BYTES;

    private static final byte VERSION = 1;

    private final HistorySetup setup;
    private final Consumer<HistoryNotice> owner;
    private int slot;
    private PurgeMark mark = PurgeMark.NONE;
    private ActorRef current;
    private long lastIndex;
    private boolean isAdding;
    private @Nullable Copy copy;

    private RewritableHistory(HistorySetup setup, Consumer<HistoryNotice> owner) {
        this.setup = setup;
        this.owner = owner;
        this.current = getContext().getSystem().deadLetters();
    }

    /** Returns the props of a history that passes its notices to {@code owner}, on its own thread. */
    public static Props props(HistorySetup setup, Consumer<HistoryNotice> owner) {
        return Props.create(RewritableHistory.class, () -> new RewritableHistory(setup, owner));
    }

    @Override
    public String persistenceId() {
        return HistoryStore.relatedPersistenceId(setup.persistenceId(), "slot");
    }

    @Override
    public SupervisorStrategy supervisorStrategy() {
        return SupervisorStrategy.stoppingStrategy();
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder()
                .match(byte[].class, this::replay)
                .match(RecoveryCompleted.class, _ -> current = open(slot))
                .build();
    }

    private void replay(byte[] event) {
        ByteBuffer bytes = ByteBuffer.wrap(event);
        if (bytes.get() != VERSION) {
            throw new IllegalStateException("A newer version of Uitto wrote " + persistenceId() + ": update this node");
        }
        slot = bytes.get();
        mark = new PurgeMark(bytes.getLong(), bytes.getLong());
    }

    /** Stores a new slot and mark. Other messages wait meanwhile. */
    private void store(int newSlot, PurgeMark newMark, Runnable then) {
        ByteBuffer bytes = ByteBuffer.allocate(EVENT_BYTES).put(VERSION).put((byte) newSlot);
        persist(bytes.putLong(newMark.index()).putLong(newMark.storage()).array(), event -> {
            replay(event);
            if (lastSequenceNr() > 1) {
                deleteMessages(lastSequenceNr() - 1);
            }
            then.run();
        });
    }

    private ActorRef open(int number) {
        String id = number == 0
                ? setup.persistenceId()
                : HistoryStore.relatedPersistenceId(setup.persistenceId(), "rewritten");
        ActorRef self = getSelf();
        return getContext()
                .watch(getContext()
                        .actorOf(HistoryStore.notifying(
                                new HistorySetup(id, setup.keep(), setup.clock()),
                                notice -> self.tell(new Task(() -> onNotice(number, notice)), self))));
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(HistoryStore.Add.class, this::add)
                .match(HistoryStore.Find.class, request -> current.tell(request, getSelf()))
                .match(Rewrite.class, this::rewrite)
                .match(GetMark.class, request -> request.found().complete(mark))
                .match(
                        SetMark.class,
                        request -> store(
                                slot, request.mark(), () -> request.stored().complete(null)))
                .match(Task.class, task -> task.step().run())
                .match(Terminated.class, this::onTerminated)
                .match(DeleteMessagesSuccess.class, _ -> {}) // Nothing waits for it.
                .build();
    }

    private void add(HistoryStore.Add request) {
        isAdding = true;
        current.tell(request, getSelf());
    }

    private void onNotice(int from, HistoryNotice notice) {
        if (from == slot) {
            lastIndex = notice.lastIndex();
            isAdding = false;
            owner.accept(notice);
            if (copy != null && copy.awaitsAdd) {
                copy.next();
            }
        } else if (copy != null) {
            copy.onNotice(notice);
        }
    }

    private void rewrite(Rewrite request) {
        if (copy == null) {
            copy = new Copy(request);
        } else {
            request.done()
                    .completeExceptionally(
                            new IllegalStateException(
                                    "Cannot rewrite the event history without the erased entities: the previous rewrite is still in progress"));
        }
    }

    private void onTerminated(Terminated terminated) {
        if (terminated.getActor().equals(current)) {
            getContext().stop(getSelf());
        } else if (copy != null) {
            copy.request.done().completeExceptionally(new IllegalStateException("the journal failed; see the log"));
            copy = null;
        }
    }

    @Override
    public void onPersistRejected(Throwable cause, Object event, long seqNr) {
        journalLog().error(cause, "Failed to write to event history {}", persistenceId());
        getContext().stop(getSelf());
    }

    /** One rewrite. It ends when its spare store has stopped, so that no two stores ever share a slot. */
    private final class Copy {
        private final Rewrite request;
        private ActorRef spare = open(1 - slot);
        private long copiedIndex;
        private boolean awaitsAdd;

        Copy(Rewrite request) {
            this.request = request;
        }

        void onNotice(HistoryNotice notice) {
            if (notice instanceof HistoryNotice.Opened) {
                emptySpare(this::next); // An interrupted rewrite may have left pages.
            } else {
                copiedIndex = notice.lastIndex();
                next();
            }
        }

        private void emptySpare(Runnable then) {
            CompletableFuture<Void> deleted = new CompletableFuture<>();
            spare.tell(new HistoryStore.Purge(deleted), getSelf());
            await(deleted, _ -> then.run());
        }

        void next() {
            awaitsAdd = isAdding && copiedIndex >= lastIndex;
            if (copiedIndex < lastIndex) {
                CompletableFuture<Optional<EventPage>> found = new CompletableFuture<>();
                HistoryStore.Find query = new HistoryStore.Find(copiedIndex + 1, found);
                // A joined page expires with its newest event, so only pages that never expire are joined.
                current.tell(setup.keep().isEmpty() ? query : new HistoryStore.FindSingle(query), getSelf());
                await(
                        found,
                        page -> spare.tell(
                                new HistoryStore.Add(request.change().apply(page.orElseThrow())), getSelf()));
            } else if (!awaitsAdd) {
                store(1 - slot, mark, this::onSwitched);
            }
        }

        private void onSwitched() {
            ActorRef old = current;
            current = spare;
            spare = old;
            request.maxPages().ifPresent(count -> current.tell(new HistoryStore.KeepLast(count), getSelf()));
            emptySpare(() -> end(null));
        }

        private <T> void await(CompletableFuture<T> result, Consumer<T> then) {
            ActorRef self = getSelf();
            var _ = result.whenComplete((_, _) -> self.tell(
                    new Task(() -> {
                        if (!equals(copy)) {
                            return;
                        }
                        try {
                            then.accept(result.join());
                        } catch (RuntimeException e) {
                            end(e);
                        }
                    }),
                    self));
        }

        private void end(@Nullable Throwable failure) {
            if (failure == null) {
                request.done().complete(null);
            } else {
                request.done().completeExceptionally(failure);
            }
            getContext().stop(spare);
        }
    }
}
