package org.uitto.testkit.internal.world;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.dispatch.sysmsg.Failed;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.apache.pekko.event.Logging;
import org.uitto.testkit.internal.support.ActorFailure;

/**
 * Fails the run on exceptions that Pekko would handle silently. An actor's exception is detected by the {@code Failed}
 * message to its parent, before supervision sees it. Exceptions in tasks, {@code postStop} and the like are detected by
 * the error event that Pekko publishes.
 */
final class ActorFailureDetector extends Logging.StandardOutLogger {
    private final World world;

    ActorFailureDetector(World world) {
        this.world = world;
    }

    /** Fails the run if a child of the actor of {@code mailbox} has failed. */
    static void reportTo(World world, Mailbox mailbox) {
        SystemMessage message = mailbox.isClosed() ? null : mailbox.systemQueueGet();
        while (message != null) {
            if (message instanceof Failed failed
                    && !world.isCrashed(failed.child().path())) {
                world.fail(new ActorFailure(failed.child(), failed.cause()));
            }
            message = message.next();
        }
    }

    /** Receives Pekko's error events synchronously, in the step in which they occur. */
    @Override
    public void $bang(Object event, ActorRef sender) {
        if (event instanceof Logging.Error error) {
            world.fail(new ActorFailure(error));
        }
    }
}
