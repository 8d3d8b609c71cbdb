package org.uitto.replicated.internal.proxy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.PromiseActorRef;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ReplyTargets;
import org.uitto.replicated.internal.protocol.StreamAnswers;

/** Who waits in this process for what becomes of a command. */
public interface ReplyHandler {
    /** Nobody follows the command. */
    byte[] NO_CONTEXT = new byte[0];

    /** The command has this reply. */
    void replied(Object reply);

    /** The command has no reply, for this reason. */
    void failed(ReplicationException reason);

    /** The command was handled, and there is no reply. */
    default void done() {}

    /** The command leaves for the leader of {@code term}. */
    default void sent(long term, long session, long number) {}

    /** What travels with the command for those who follow it, see {@code CommandContexts}. */
    default byte[] context() {
        return NO_CONTEXT;
    }

    /** Whoever {@code command} says is to be replied to. */
    static ReplyHandler of(Object command) {
        return new Actor(ReplyTargets.of(command));
    }

    /** The actor that a command names, if it names one. */
    record Actor(Optional<ActorRef<Object>> replyTo) implements ReplyHandler {
        @Override
        public void replied(Object reply) {
            replyTo.ifPresent(target -> target.tell(reply));
        }

        /** Fails the ask that waits for the reply. A reply to any other actor has no way to fail: it just does not come. */
        @Override
        public void failed(ReplicationException reason) {
            replyTo.map(Adapter::toClassic)
                    .filter(
                            PromiseActorRef.class
                                    ::isInstance) // Its path is made, and kept, only when someone looks at it.
                    .ifPresent(ask -> ask.tell(new Status.Failure(reason), org.apache.pekko.actor.ActorRef.noSender()));
        }
    }

    /** A stream, whose answers gather, so that it is told of many at a time. Not thread-safe. */
    final class Stream {
        private final ActorRef<StreamAnswers> stream;
        private final Consumer<Stream> gathers;
        private List<StreamAnswers.StreamAnswer> gathered = new ArrayList<>();

        /** @param gathers is told when the first answer is there, and has it {@linkplain #flush sent} soon */
        Stream(ActorRef<StreamAnswers> stream, Consumer<Stream> gathers) {
            this.stream = stream;
            this.gathers = gathers;
        }

        /** The command of this number. */
        ReplyHandler command(long ticket) {
            return new ReplyHandler() {
                @Override
                public void replied(Object reply) {
                    gather(new StreamAnswers.Reply(ticket, reply));
                }

                @Override
                public void failed(ReplicationException reason) {
                    gather(new StreamAnswers.Failure(ticket, reason));
                }
            };
        }

        private void gather(StreamAnswers.StreamAnswer answer) {
            gathered.add(answer);
            if (gathered.size() == 1) {
                gathers.accept(this);
            }
        }

        /** Sends what has gathered. */
        void flush() {
            stream.tell(new StreamAnswers(gathered));
            gathered = new ArrayList<>();
        }
    }
}
