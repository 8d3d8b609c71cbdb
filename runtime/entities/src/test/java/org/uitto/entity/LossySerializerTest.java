package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.LoggedLines;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.codec.ChecksumOutput;
import org.uitto.replicated.internal.codec.RoundTripCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.state.DurableStateBehavior;
import org.uitto.replicated.state.Effect;

/** The leader must reach the state of its followers, although the application's serializer changes the events. */
class LossySerializerTest {
    private static final ActorTestKit KIT =
            ActorTestKit.create(ConfigFactory.parseString("""
            pekko.actor.serializers.halving = "%1$s$Halving"
            pekko.actor.serialization-bindings."%1$s$Bound" = halving
            uitto.kryo.registrars.halving = "%1$s$Registrar"
            """.formatted(LossySerializerTest.class.getName()))
                    .withFallback(ConfigFactory.load()));
    private static final EntityTypeKey<Object> KEY = EntityTypeKey.create(Object.class, "Sum");

    record Bound(int amount) {}

    record Rounded(Part part) {}

    record Part(int amount) {}

    record Parts(List<Part> parts) {}

    /** Changes a value in each round trip, so that a second one is noticed too. */
    public static final class Halving extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return 4712;
        }

        @Override
        public String manifest(Object value) {
            return "";
        }

        @Override
        public byte[] toBinary(Object value) {
            return new byte[] {(byte) (((Bound) value).amount() / 2)};
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            return new Bound(bytes[0]);
        }
    }

    public static final class Registrar implements KryoRegistrar {
        @Override
        public void register(KryoRegistrations registrations) {
            registrations.register(Parts.class, 9101);
            registrations.register(Rounded.class, 9103);
            registrations.register(Part.class, 9102, new ImmutableSerializer<Part>() {
                @Override
                public void write(Kryo kryo, Output output, Part part) {
                    output.writeInt(part.amount() / 2);
                }

                @Override
                public Part read(Kryo kryo, Input input, Class<? extends Part> type) {
                    return new Part(input.readInt());
                }
            });
        }
    }

    private static class Sum extends ReplicatedBehavior<Object, Object, Integer> {
        @Override
        protected Integer emptyState() {
            return 0;
        }

        @Override
        protected CommandHandler<Object, Object, Integer> commandHandler() {
            return (_, event) -> Effect().persist(event);
        }

        @Override
        protected EventHandler<Integer, Object> eventHandler() {
            return (sum, event) -> sum
                    + (event instanceof Bound bound
                            ? bound.amount()
                            : ((Parts) event).parts().getFirst().amount());
        }
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void everyReplicaAppliesTheStoredEventAndTheLeaderWarnsOnce() throws Exception {
        try (LoggedLines log = new LoggedLines(ActorSystem.class)) {
            for (Object event : List.of(new Bound(8), new Parts(List.of(new Part(8))))) {
                assertEquals(400, replicate(new Sum(), event));
                replicate(
                        Entity.of(KEY, _ -> new Sum()).hostBehavior(KIT.system()), new ShardingEnvelope<>("id", event));

                String warning = event.getClass().getName() + " is changed by its serializer";
                assertEquals(
                        1,
                        log.all().stream()
                                .filter(line -> line.contains(warning))
                                .count());
            }
        }
    }

    @Test
    void rejectsAStateThatItsSerializerChanges() {
        for (Object state : List.of(new Bound(8), new Parts(List.of(new Part(8))))) {
            RoundTripCheck check = new RoundTripCheck("state", KIT.system(), true, () -> 0);
            assertThrows(RoundTripCheck.RoundTripException.class, () -> check.require(state, false));
        }
    }

    private static class Latest extends DurableStateBehavior<Object, Rounded> {
        Latest() {
            super(PersistenceId.of("Sum", "id"));
        }

        @Override
        public Rounded emptyState() {
            return new Rounded(new Part(0));
        }

        @Override
        public org.uitto.replicated.state.CommandHandler<Object, Rounded> commandHandler() {
            return (_, next) -> Effect().persist((Rounded) next);
        }
    }

    @Test
    void acceptsADurableStateAsItIsStored() throws Exception {
        Rounded state = new Rounded(new Part(1));
        replicate(new Latest(), state);
        replicate(Entity.of(KEY, _ -> new Latest()).hostBehavior(KIT.system()), new ShardingEnvelope<>("id", state));
    }

    /** Runs a command 100 times, compares the leader's state with a follower's, and returns it. */
    @SuppressWarnings("unchecked")
    private static <C, E, S> S replicate(ReplicatedBehavior<C, E, S> behavior, C command) throws Exception {
        StateMachineContext context = StateMachineContext.standalone(KIT.system(), () -> 0);
        StateMachine<C, E, S> leader = StateMachineDefinition.of(behavior).create(context);
        StateMachine<C, E, S> follower = StateMachineDefinition.of(behavior).create(context);
        ValueCodec codec = new ValueCodec(KIT.system());
        S onLeader = leader.emptyState();
        S onFollower = follower.emptyState();
        for (int i = 0; i < 100; i++) {
            Decision<E, S> decision = leader.handle(onLeader, command);
            onLeader = decision.state();
            for (E event : decision.events()) {
                onFollower =
                        follower.apply(onFollower, List.of((E) codec.read(new Input(codec.write(List.of(event))))));
            }
        }
        assertEquals(
                ChecksumOutput.of(KIT.system(), new byte[0], onFollower),
                ChecksumOutput.of(KIT.system(), new byte[0], onLeader));
        return onLeader;
    }
}
