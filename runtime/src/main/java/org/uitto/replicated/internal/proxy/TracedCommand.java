package org.uitto.replicated.internal.proxy;

import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.tracing.CommandTracer.Call;

/**
 * A command, or a {@link Read}, on its way to its proxy, of which somebody wants to know what becomes.
 *
 * @param call is told
 */
record TracedCommand(Object command, Call call) implements NoSerializationVerificationNeeded {
    /** What was sent, whether or not it is followed. */
    static Object sent(Object message) {
        return message instanceof TracedCommand followed ? followed.command() : message;
    }

    /** {@code asker}, and whoever follows its command. */
    ReplyHandler with(ReplyHandler asker) {
        return new ReplyHandler() {
            @Override
            public void replied(Object reply) {
                call.ended(Optional.empty()); // First: whoever has the reply may look at the trace.
                asker.replied(reply);
            }

            @Override
            public void failed(ReplicationException reason) {
                call.ended(Optional.of(reason));
                asker.failed(reason);
            }

            @Override
            public void done() {
                call.ended(Optional.empty());
                asker.done();
            }

            @Override
            public void sent(long term, long session, long number) {
                call.sent(term, session, number);
            }

            @Override
            public byte[] context() {
                return call.context();
            }
        };
    }
}
