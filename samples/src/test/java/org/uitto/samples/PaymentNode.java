package org.uitto.samples;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.Removed;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** An application that also runs with the jar of version 0.8. Its settings select one version of its event. */
final class PaymentNode {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final EntityTypeKey<Pay> KEY = EntityTypeKey.create(Pay.class, "Payment");
    static final String REPLY = "reply: ";

    /** Only reads if {@code net} is 0. */
    record Pay(long net, ActorRef<Object> replyTo) implements KryoSerializable {}

    record WithFee(long net, long fee) implements KryoSerializable {}

    record WithoutFee(long net) implements KryoSerializable {}

    @Removed("fee")
    record FeeRemoved(long net) implements KryoSerializable {}

    record WithTags(long net, List<String> tags) implements KryoSerializable {
        WithTags {
            tags = tags == null ? List.of() : tags;
        }
    }

    /** Computes a stored field without a declaration. */
    record WithDefaultFee(long net, long fee) implements KryoSerializable {
        WithDefaultFee {
            fee = fee == 3 ? net : fee;
        }
    }

    /** Needs a binding to Jackson. It is also its own reply, which bypasses the proxy after a write. */
    record Json(long net, Integer fee) {}

    @KeepEvents
    private static final class Payment extends ReplicatedBehavior<Pay, Object, Object> {
        private final String eventClass;

        Payment(String eventClass) {
            this.eventClass = eventClass;
        }

        @Override
        protected Object emptyState() {
            return "";
        }

        @Override
        protected CommandHandler<Pay, Object, Object> commandHandler() {
            if (eventClass.equals(Json.class.getName())) {
                return (state, pay) -> pay.net() == 0
                        ? Effect().reply(pay.replyTo(), state)
                        : Effect().persist(newEvent(pay.net())).thenRun(pay.replyTo()::tell);
            }
            return (state, pay) -> pay.net() == 0
                    ? Effect().reply(pay.replyTo(), state.toString())
                    : Effect().persist(newEvent(pay.net())).thenReply(pay.replyTo(), Object::toString);
        }

        private Object newEvent(long net) {
            try {
                Constructor<?> constructor = Class.forName(eventClass).getDeclaredConstructors()[0];
                Object[] arguments = {net, eventClass.equals(WithTags.class.getName()) ? List.of() : 3};
                return constructor.newInstance(Arrays.copyOf(arguments, constructor.getParameterCount()));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        protected EventHandler<Object, Object> eventHandler() {
            return (_, event) -> event;
        }
    }

    private PaymentNode() {}

    /** Returns the settings that nodes and clients share. */
    static String settings(int port) {
        return """
                include required(classpath("uitto.conf"))
                uitto.entities.shared-log = none
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
                uitto.proxy.give-up-after = 60 s
                payment { event = "%s", id = anna, count = 1 }
                """.formatted(port, WithFee.class.getName());
    }

    static ActorSystem<Void> start(String settings) {
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        if (settings.contains("data-directory")) {
            ClusterSharding.get(system)
                    .init(Entity.of(
                            KEY, _ -> new Payment(system.settings().config().getString("payment.event"))));
        }
        return system;
    }

    static String pay(ActorSystem<?> system, long net) {
        return ClusterSharding.get(system)
                .entityRefFor(KEY, system.settings().config().getString("payment.id"))
                .ask((ActorRef<Object> replyTo) -> new Pay(net, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join()
                .toString();
    }

    /** Takes the settings and optional amounts, prints the replies, and runs until its input ends. */
    public static void main(String[] arguments) throws IOException {
        ActorSystem<Void> system = start(arguments[0]);
        try {
            for (String amount : List.of(arguments).subList(1, arguments.length)) {
                String reply = "";
                for (int i = 0; i < system.settings().config().getInt("payment.count"); i++) {
                    reply = pay(system, Long.parseLong(amount));
                }
                System.out.println(REPLY + reply);
            }
            System.in.readAllBytes();
        } finally {
            system.terminate();
        }
    }
}
