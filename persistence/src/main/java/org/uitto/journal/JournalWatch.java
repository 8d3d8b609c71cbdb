package org.uitto.journal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.annotation.InternalApi;

/** Monitors the embedded journals of an actor system, for metrics and health checks. Thread-safe. */
@InternalApi
public final class JournalWatch implements Extension {
    private static final Id ID = new Id();

    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();
    private volatile Optional<String> shut = Optional.empty();

    private JournalWatch() {}

    /** Returns the monitor of {@code system}. */
    public static JournalWatch of(ActorSystem system) {
        return ID.get(system);
    }

    /**
     * Reports the duration of each group commit, including its fsync, in nanoseconds.
     *
     * @param listener called on the journal's writer thread; must be fast and must not throw
     * @return an action that removes the listener
     */
    public Runnable onWritten(LongConsumer listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns why a journal has become read-only until the process is restarted (fail-stop); empty if none has. */
    public Optional<String> shut() {
        return shut;
    }

    void recordWrite(long durationNanos) {
        listeners.forEach(listener -> listener.accept(durationNanos));
    }

    void recordFailStop(Throwable cause) {
        shut = Optional.of(String.valueOf(cause.getMessage()));
    }

    private static final class Id extends AbstractExtensionId<JournalWatch> {
        @Override
        public JournalWatch createExtension(ExtendedActorSystem system) {
            return new JournalWatch();
        }
    }
}
