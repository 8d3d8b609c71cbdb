package org.uitto.query;

import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;

/** An entity that sums readings, and tags each as even or odd. */
final class Meter extends EventSourcedBehavior<Meter.Submit, Meter.Reading, Long> {
    static final String KRYO_IDS = """
            uitto.kryo.registrations {
              "org.uitto.query.Meter$Submit" = 9001
              "org.uitto.query.Meter$Reading" = 9002
            }
            """;

    record Submit(List<Integer> values, ActorRef<Long> replyTo) implements KryoSerializable {}

    record Reading(int value) implements KryoSerializable {}

    Meter(PersistenceId id) {
        super(id);
    }

    @Override
    public Long emptyState() {
        return 0L;
    }

    @Override
    public CommandHandler<Submit, Reading, Long> commandHandler() {
        return (_, submit) -> Effect()
                .persist(submit.values().stream().map(Reading::new).toList())
                .thenReply(submit.replyTo(), after -> after);
    }

    @Override
    public EventHandler<Long, Reading> eventHandler() {
        return (sum, reading) -> sum + reading.value();
    }

    @Override
    public Set<String> tagsFor(Reading reading) {
        return Set.of("readings-" + reading.value() % 2);
    }
}
