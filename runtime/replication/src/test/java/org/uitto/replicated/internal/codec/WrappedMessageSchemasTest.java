package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializer;
import org.uitto.replicated.internal.effect.CommandDescription;
import org.uitto.replicated.internal.effect.KeyedCommand;

/** Pekko serializes stored values and wrapped messages to arrays. Release 0.1 reads neither with a schema. */
class WrappedMessageSchemasTest {
    record Deposited(long cents) {}

    @Test
    void onlyUittosOwnMessagesWaitForAnUpgradeToCarrySchemas() {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "schemas",
                ConfigFactory.parseString(
                                "uitto.kryo.registrations { \"%s\" = 9000 }".formatted(Deposited.class.getName()))
                        .withFallback(ConfigFactory.defaultReference()));
        try {
            KryoSerializer serializer = new KryoSerializer((ExtendedActorSystem) system.classicSystem());
            List<Object> values = List.of(
                    new CommandDescription(1, 2, 3, false, List.of(), List.of()),
                    new Deposited(1),
                    new KeyedCommand.Plain("key", 1, new Deposited(1)));
            Predicate<Object> hasSchemas = value -> serializer.toBinary(value).length
                    > assertDoesNotThrow(() -> serializer.toPieces(value)).length();

            assertEquals(
                    List.of(false, true, true),
                    values.stream().map(hasSchemas::test).toList());
            KryoCodec.get(system).describeMessages();
            assertTrue(values.stream().allMatch(hasSchemas));
        } finally {
            system.terminate();
        }
    }
}
