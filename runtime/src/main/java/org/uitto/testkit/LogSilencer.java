package org.uitto.testkit;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.internal.ActorContextImpl;
import org.apache.pekko.actor.typed.internal.ActorContextImpl.LoggingContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;
import org.uitto.role.internal.RoleObserver;

/**
 * Keeps simulated actors out of the log, whatever logs there are: thousands of them complain of simulated faults in runs that find nothing
 * wrong. With {@code -Duitto.simulation.log=true} a developer hears them. What users' handlers log themselves stays.
 *
 * <p>It reaches into Pekko's internals, which are public to Java: the logger that an actor gets when it first asks for it. Finding the
 * usual one takes Pekko a walk through the stack for each actor, which is saved.
 */
final class LogSilencer {
    private static final boolean IS_HEARD = Boolean.getBoolean("uitto.simulation.log");

    /** The same for what a node's role and its log store say. */
    static final RoleObserver ROLE = new RoleObserver() {
        @Override
        public Logger log(Logger own) {
            return IS_HEARD ? own : NOPLogger.NOP_LOGGER;
        }
    };

    private LogSilencer() {}

    /** The same behavior, of an actor that is not heard. */
    static <T> Behavior<T> behavior(Behavior<T> behavior) {
        return Behaviors.setup(context -> {
            hush(context);
            return behavior;
        });
    }

    /** Has nothing more be heard of the actor. */
    static void hush(ActorContext<?> context) {
        if (!IS_HEARD && context instanceof ActorContextImpl<?> internal) {
            String system = context.getSystem().name();
            internal.org$apache$pekko$actor$typed$internal$ActorContextImpl$$_logging_$eq(new LoggingContext(
                    NOPLogger.NOP_LOGGER, "", context.getSelf().path().toString(), system, "pekko://" + system, true));
        }
    }
}
