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

    private final Map<String, Counts> byLog = new ConcurrentHashMap<>();

    private TransactionCounters() {}

    public static TransactionCounters of(ActorSystem<?> system) {
        return ID.apply(system);
    }

    public Counts ofLog(String log) {
        return byLog.computeIfAbsent(log, added -> new Counts(new LongAdder(), new LongAdder(), new LongAdder()));
    }

    /** Returns a live view of the logs that have had a transaction. */
    public Map<String, Counts> all() {
        return Collections.unmodifiableMap(byLog);
    }
}
