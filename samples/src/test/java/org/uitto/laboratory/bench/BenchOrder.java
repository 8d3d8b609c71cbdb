package org.uitto.laboratory.bench;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.workload.TextEntity.Text;
import org.uitto.laboratory.workload.TextEntity.Write;
import org.uitto.laboratory.workload.TextEntity.Written;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** The entity of {@link ViewsBenchmark}. It stores the last payload; a command with an empty one only reads. */
@KeepEvents(false)
public final class BenchOrder extends ReplicatedBehavior<Write, Written, Text> {
    static final int PER_CUSTOMER = 100;

    /** The setting that lists the types that have their view. */
    static final String WITH_VIEW = "bench-orders.with-view";

    /** The value of a row. */
    record Summary(long total, String status) implements KryoSerializable {}

    /** The entity types, which differ in their size. */
    enum Population {
        SMALL,
        SMALL_WITHOUT_VIEW,
        TENTH,
        LARGE;

        EntityTypeKey<Write> key() {
            return EntityTypeKey.create(Write.class, name());
        }

        /** Returns the orders by customer and revision, so each write changes the key. */
        View<Text, Summary> view() {
            return View.of(key(), "by-customer", 1, (id, order) -> {
                int number = Integer.parseInt(id.substring(id.indexOf('-') + 1));
                return List.of(View.row(
                        Key.of(customerOf(number), order.writes() * PER_CUSTOMER + number % PER_CUSTOMER),
                        new Summary(number, "open")));
            });
        }
    }

    /** Hosts the types on a node that lists this class in {@code pekko.actor.typed.extensions}. */
    public static final class Host extends ExtensionId<Extension> {
        private static final Host INSTANCE = new Host();

        /** Called by Pekko. */
        public static Host getInstance() {
            return INSTANCE;
        }

        @Override
        public Extension createExtension(ActorSystem<?> system) {
            List<Population> withView = system.settings().config().getEnumList(Population.class, WITH_VIEW);
            for (Population type : Population.values()) {
                var entity = Entity.of(type.key(), _ -> new BenchOrder());
                ClusterSharding.get(system).init(withView.contains(type) ? entity.withViews(type.view()) : entity);
            }
            return new Extension() {};
        }
    }

    static String customerOf(int order) {
        return "customer-" + order / PER_CUSTOMER;
    }

    @Override
    protected Text emptyState() {
        return new Text(0, new byte[0]);
    }

    @Override
    protected CommandHandler<Write, Written, Text> commandHandler() {
        return (state, write) -> write.payload().length == 0
                ? Effect().reply(write.replyTo(), state.writes())
                : Effect().persist(new Written(write.payload())).thenReply(write.replyTo(), Text::writes);
    }

    @Override
    protected EventHandler<Text, Written> eventHandler() {
        return (state, written) -> new Text(state.writes() + 1, written.payload());
    }
}
