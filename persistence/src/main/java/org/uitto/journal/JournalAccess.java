package org.uitto.journal;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.uitto.journal.segment.SegmentStore;

/** Gives the read journal and the durable state store access to a running journal. Thread-safe. */
@InternalApi
public final class JournalAccess {
    private final String location;
    private final JournalWriter writer;
    private final EventCodec codec;
    private final Map<Class<?>, Object> singletons = new ConcurrentHashMap<>();

    /** Asks the plugin actor for its {@link JournalAccess}. */
    record Request(CompletableFuture<JournalAccess> reply) implements NoSerializationVerificationNeeded {}

    JournalAccess(String location, JournalWriter writer, EventCodec codec) {
        this.location = location;
        this.writer = writer;
        this.codec = codec;
    }

    /** Returns the access to {@code plugin}, which must be a {@link SegmentJournal}. Starts it if it is not running. */
    public static CompletableFuture<JournalAccess> of(ActorSystem system, String plugin) {
        CompletableFuture<JournalAccess> reply = new CompletableFuture<>();
        Persistence.get(system).journalFor(plugin, ConfigFactory.empty()).tell(new Request(reply), ActorRef.noSender());
        return reply;
    }

    /** Returns the folder of the journal, for messages. */
    public String location() {
        return location;
    }

    /** Returns the listeners for the journal's writes. */
    public CommitListeners listeners() {
        return writer.listeners();
    }

    /** Returns this journal's one instance of {@code type}, so that plugins with different ids can share a journal. */
    public <T> T singleton(Class<T> type, Supplier<T> factory) {
        return type.cast(singletons.computeIfAbsent(type, _ -> factory.get()));
    }

    /** Returns the store, for reading. Tries to reopen a journal that could not be opened. */
    public CompletableFuture<SegmentStore> store() {
        CompletableFuture<SegmentStore> opened = writer.opened();
        return opened.isCompletedExceptionally() ? run(_ -> Optional.empty()) : opened;
    }

    /**
     * Runs an operation that appends nothing on the writer thread, after all earlier requests.
     *
     * @param operation returns the reason if it is refused. An exception fails the whole group commit
     * @return the store, once everything that is staged is durable
     */
    public CompletableFuture<SegmentStore> run(Function<SegmentStore, Optional<? extends Exception>> operation) {
        return submit(new JournalRequest.Task(Optional.empty(), operation, new CompletableFuture<>()));
    }

    /** Like {@link #run}, for an operation that appends to {@code persistenceId}. */
    public CompletableFuture<SegmentStore> write(
            String persistenceId, Function<SegmentStore, Optional<? extends Exception>> operation) {
        return submit(new JournalRequest.Task(Optional.of(persistenceId), operation, new CompletableFuture<>()));
    }

    private CompletableFuture<SegmentStore> submit(JournalRequest.Task task) {
        writer.send(task);
        if (writer.isClosing()) {
            task.fail(new IllegalStateException("The journal in " + location + " has been stopped."));
        }
        return task.result();
    }

    /**
     * Deserializes an event, without applying event adapters.
     *
     * @throws IllegalStateException if its serializer fails
     */
    public PersistentRepr deserialize(String persistenceId, EncodedEvent event) {
        return codec.deserializeOrThrow(persistenceId, event);
    }

    /** Deserializes an event that Uitto 0.1 may have stored inside its {@code Tagged} wrapper, and returns the tags. */
    public Set<String> wrapperTags(EncodedEvent event) {
        return EventWithTags.of(codec.object(event.payload())).tags();
    }
}
