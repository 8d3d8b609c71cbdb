package org.uitto.samples.chat;

import java.time.Duration;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;

/** A replacement for {@link ActorContext#ask}, whose Java version passes each reply through the JVM's common pool. */
final class SameThreadAsk {
    private SameThreadAsk() {}

    /** Asks {@code target} and sends the adapted reply or failure to the actor. {@code adapter} must not touch the actor's state. */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback passes on both outcomes.
    static <Self, Request, Reply> void toSelf(
            ActorContext<Self> context,
            Class<Reply> replyClass,
            ActorRef<Request> target,
            Duration timeout,
            Function<ActorRef<Reply>, Request> request,
            BiFunction<Reply, Throwable, Self> adapter) {
        ActorRef<Self> self = context.getSelf();
        AskPattern.ask(target, request, timeout, context.getSystem().scheduler())
                .whenCompleteAsync(
                        (reply, failure) -> self.tell(adapter.apply(replyClass.cast(reply), failure)),
                        context.getExecutionContext());
    }
}
