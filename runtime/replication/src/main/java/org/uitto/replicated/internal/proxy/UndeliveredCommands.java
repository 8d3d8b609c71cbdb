package org.uitto.replicated.internal.proxy;

import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.logging.internal.RateLimitedLogger;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/** Reports the failed commands of an actor system that no ask or stream waits for: as dead letters, as a count, and in the log. Thread-safe. */
public final class UndeliveredCommands implements Extension {

    private static final Id ID = new Id();

    /** Reports the failed commands of one recipient. */
    public interface Reporter {
        void report(Object command, ReplicationException reason);
    }

    private final ActorSystem<?> system;
    private Logger log;
    private long count;
    private long loggedCount;

    private UndeliveredCommands(ActorSystem<?> system) {
        this.system = system;
        this.log = RateLimitedLogger.of(system).on(LoggerFactory.getLogger(UndeliveredCommands.class));
        var _ = CompletionStageConverter.direct(system.getWhenTerminated()).thenRun(this::logTotal);
    }

    public static UndeliveredCommands get(ActorSystem<?> system) {
        return ID.apply(system);
    }

    /** Replaces the logger, which a simulation mutes. */
    public synchronized void logTo(Logger other) {
        log = other;
    }

    /** Returns the reporter for {@code recipient}, which represents the replicated actor or entity type {@code name}. */
    Reporter reporterFor(String name, ActorRef<?> recipient) {
        return (sent, reason) -> {
            Object command = InPart.unwrap(sent);
            record(sent instanceof InPart inPart ? inPart.part() : name, command, reason);
            var classic = Adapter.toClassic(system);
            classic.eventStream().publish(new DeadLetter(command, classic.deadLetters(), Adapter.toClassic(recipient)));
        };
    }

    private synchronized void record(String name, Object command, ReplicationException reason) {
        count++;
        log.warn(
                "Command {} for {} {}, and is published as a dead letter: {}. Use ask to handle such failures."
                        + " Undelivered commands so far: {}.",
                ReplyTargets.unwrap(command).getClass().getName(),
                name,
                reason.isWithoutEffect() ? "has not taken effect" : "has an unknown outcome",
                reason.getMessage(),
                count);
    }

    /** Logs the count, if commands were reported since the last call. */
    synchronized void logTotal() {
        if (count > loggedCount) {
            loggedCount = count;
            log.warn("Actor system {} has published {} undelivered commands as dead letters", system.name(), count);
        }
    }

    /** Returns the number of commands that have been reported. */
    public synchronized long count() {
        return count;
    }

    private static final class Id extends ExtensionId<UndeliveredCommands> {
        @Override
        public UndeliveredCommands createExtension(ActorSystem<?> system) {
            return new UndeliveredCommands(system);
        }
    }
}
