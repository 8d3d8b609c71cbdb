package org.uitto.samples.releases;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** An application that passes values through each channel, and reports those that reach its handlers. */
public final class ValueApplication {
    static final EntityTypeKey<Value> HOLDER = EntityTypeKey.create(Value.class, "Holder");
    static final EntityTypeKey<Value> INBOX = EntityTypeKey.create(Value.class, "Inbox");
    static final EntityTypeKey<RecordCommand<Value>> RECORD = RecordBehavior.typeKey("Record");
    static final View<Value, Value> ROWS =
            View.of(RECORD, "rows", 1, (id, value) -> List.of(View.row(Key.of(id), value)));

    /** The values that the application's code has got: each with its channel. */
    static final Set<Seen> SEEN = ConcurrentHashMap.newKeySet();

    record Seen(String channel, Class<?> type) {}

    /** A command, event, state, reply or row. */
    public interface Value extends KryoSerializable {}

    /** A value that Kryo writes. */
    public interface KryoValue extends Value {}

    /** A value that Jackson writes. */
    public interface JacksonValue extends Value {}

    record Nothing(boolean isOpen) implements KryoValue {}

    /** Asks for the state. */
    record Get(boolean isDirect, ActorRef<Value> replyTo) implements KryoValue {}

    /** Opens the stash. */
    record Open(ActorRef<Value> replyTo) implements KryoValue {}

    /** Stores the state again, and replies with it. */
    record Touch(ActorRef<Value> replyTo) implements KryoValue {}

    record Read(String id) implements Procedure<Value> {
        @Override
        public Value run(Transaction tx) {
            return see("procedure's read", tx.get(RECORD, id).orElseThrow());
        }
    }

    record Pass(Value value) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            see("argument", value);
            return true;
        }
    }

    private ValueApplication() {}

    static Value see(String channel, Value value) {
        SEEN.add(new Seen(channel, value.getClass()));
        return value;
    }

    /** Messages wait until a node has the inbox. */
    static void init(ActorSystem<?> system, boolean hasInbox) {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(HOLDER, context -> new Holder(context.getEntityId())));
        sharding.init(Entity.of(RECORD, context -> new RecordBehavior<Value>(context) {})
                .withViews(ROWS));
        if (hasInbox) {
            sharding.init(Entity.of(INBOX, _ -> new Holder("message")));
        }
    }

    /** Stores each value as its event and its state. The start of its id is the channel under test. */
    private static final class Holder extends ReplicatedBehavior<Value, Value, Value> {
        private final String id;
        private final String channel;

        Holder(String id) {
            this.id = id;
            this.channel = id.split(" ", 0)[0];
        }

        @Override
        protected Value emptyState() {
            return new Nothing(false);
        }

        @Override
        protected CommandHandler<Value, Value, Value> commandHandler() {
            return (state, command) -> switch (command) {
                case Get get when get.isDirect -> Effect().none().thenRun(() -> get.replyTo.tell(state));
                case Get get -> Effect().reply(get.replyTo, see("state of " + channel, state));
                case Touch touch -> Effect().persist(state).thenReply(touch.replyTo, after -> after);
                case Open open ->
                    Effect().persist(new Nothing(true)).thenUnstashAll().thenReply(open.replyTo, after -> after);
                case Value _
                when channel.equals("stash") && state.equals(emptyState()) ->
                    Effect().stash();
                case Value _
                when channel.equals("send") -> Effect().persist(state).thenSend(INBOX, id, command);
                default -> Effect().persist(see(channel, command));
            };
        }

        @Override
        protected EventHandler<Value, Value> eventHandler() {
            return (_, event) -> event;
        }
    }
}
