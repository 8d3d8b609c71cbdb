package org.uitto.replicated.internal.part;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Counts, for each shared log, how the transactions that an actor system has sent have ended. Thread-safe. */
public final class TransactionCounters implements Extension {
    private static final ExtensionId<TransactionCounters> ID = new ExtensionId<>() {
        @Override
        public TransactionCounters createExtension(ActorSystem<?> system) {
            return new TransactionCounters();
        }
    };

    /**
     * The counts of one log.
     *
     * @param refusals include the rejections
     * @param conflicts one for each attempt
     */
    public record Counts(LongAdder commits, LongAdder refusals, LongAdder conflicts) {}

    /**
     * The counts of one class of procedures.
     *
     * @param calls those that this process has made
     * @param fallbacks those of them that it has run itself
     * @param nanos the time for which the class has run on the threads of this node's replicas
     * @param blockingReads how often it has waited for the disk there
     */
    public record OfProcedure(LongAdder calls, LongAdder fallbacks, LongAdder nanos, LongAdder blockingReads) {}

    public final LiveQueryCounters liveQueries = new LiveQueryCounters();

    private final Map<String, Counts> byLog = new ConcurrentHashMap<>();
    private final Map<String, OfProcedure> byProcedure = new ConcurrentHashMap<>();

    private TransactionCounters() {}

    public static TransactionCounters of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    public Counts ofLog(String log) {
        return byLog.computeIfAbsent(log, _ -> new Counts(new LongAdder(), new LongAdder(), new LongAdder()));
    }

    public OfProcedure ofProcedure(String className) {
        OfProcedure known = byProcedure.get(className);
        return known != null
                ? known
                : byProcedure.computeIfAbsent(
                        className,
                        _ -> new OfProcedure(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()));
    }

    /** Returns a live view of the procedures that were called or run, by class name. */
    public Map<String, OfProcedure> procedures() {
        return Collections.unmodifiableMap(byProcedure);
    }

    /** Returns a live view of the logs that have had a transaction. */
    public Map<String, Counts> all() {
        return Collections.unmodifiableMap(byLog);
    }
}
