package org.uitto.replicated.internal.part;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** The objects that reads keep on one replica of a shared log, until it stops. They are not replicated. Belongs to the replica's thread. */
public final class ReplicaLocals {
    /** A read that is served from these objects alone, and so needs no part. */
    public interface Read {
        ActorRef<?> replyTo();

        /** Returns the reply. */
        Object serve(ReplicaLocals replica);
    }

    public final ActorSystem<?> system;

    /** The group of the log. */
    public final String log;

    /** Runs a task on the replica's thread, unless the replica has stopped. */
    public final Executor executor;

    public final LongSupplier appliedIndex;

    /** Makes a leader send each new commit index to the followers at once, for that long. */
    public final Consumer<Duration> announceCommits;

    private final Map<Class<?>, Object> byClass = new HashMap<>();

    public ReplicaLocals(
            ActorSystem<?> system,
            String log,
            Executor executor,
            LongSupplier appliedIndex,
            Consumer<Duration> announceCommits) {
        this.system = system;
        this.log = log;
        this.executor = executor;
        this.appliedIndex = appliedIndex;
        this.announceCommits = announceCommits;
    }

    /** Returns the object of a class, which the first call creates. */
    public <T> T get(Class<T> type, Function<ReplicaLocals, T> factory) {
        Object known = byClass.get(type);
        if (known == null) {
            known = factory.apply(this);
            byClass.put(type, known);
        }
        return type.cast(known);
    }

    /** Runs a task on the replica's thread after a delay. */
    public void schedule(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, () -> executor.execute(task), system.executionContext());
    }
}
