package org.uitto.entity.internal.routing;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.ShardingMessageExtractor;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.part.TransactionScope;

/** Puts messages into envelopes on the sender's thread, so that they stay in order with those sent through an {@code EntityRef}. */
record ExtractingRouter<E>(ActorSystem<?> system, ShardingMessageExtractor<E, ?> extractor, ActorRef<Object> host)
        implements Consumer<Object> {
    @Override
    @SuppressWarnings("unchecked") // The extractor fails for a message of another type.
    public void accept(Object message) {
        if (message instanceof EntityCommand) { // As in Pekko, an envelope bypasses the extractor.
            host.tell(message);
            return;
        }
        TransactionScope.requireOutside(host.path().name());
        try {
            String id = extractor.entityId((E) message);
            if (id != null) {
                host.tell(new ShardingEnvelope<>(id, extractor.unwrapMessage((E) message)));
                return;
            }
        } catch (Throwable e) {
            system.log()
                    .error(
                            "Dropping a message of class {}: the extractor {} failed, or returned an invalid entity id",
                            message.getClass().getName(),
                            extractor.getClass().getName(),
                            ApplicationExceptionPolicy.contain(e));
        }
        system.deadLetters().tell(message);
    }
}
