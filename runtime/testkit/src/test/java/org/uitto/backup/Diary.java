package org.uitto.backup;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An entity that keeps its lines as events. Its state has their number and the last one. */
final class Diary extends ReplicatedBehavior<Diary.Write, Diary.Written, Diary.Summary> {
    static final String REGISTRATIONS = """
            uitto.kryo.registrations {
              "org.uitto.backup.Diary$Write" = 1300
              "org.uitto.backup.Diary$Written" = 1301
              "org.uitto.backup.Diary$Summary" = 1302
            }
            """;

    /** An empty line only reads the state. */
    record Write(String line, ActorRef<Summary> replyTo) implements KryoSerializable {}

    record Written(String line) implements KryoSerializable {}

    record Summary(int count, String last) implements KryoSerializable {}

    static Entity<Write, ?> entity(String type) {
        return Entity.of(EntityTypeKey.create(Write.class, type), _ -> new Diary());
    }

    @Override
    protected Summary emptyState() {
        return new Summary(0, "");
    }

    @Override
    protected CommandHandler<Write, Written, Summary> commandHandler() {
        return (state, write) -> write.line().isEmpty()
                ? Effect().reply(write.replyTo(), state)
                : Effect()
                        .persist(new Written(write.line()))
                        .thenReply(write.replyTo(), next -> new Summary(next.count(), ""));
    }

    @Override
    protected EventHandler<Summary, Written> eventHandler() {
        return (state, written) -> new Summary(state.count() + 1, written.line());
    }
}
