package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.KryoCodec;

/** Two classes with one Kryo id stand for two releases of a procedure. */
class ProcedureCodecTest {
    record Deposit(long cents) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            return cents;
        }
    }

    record DepositWithFee(long cents, long feeCents) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            return cents - feeCents;
        }
    }

    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    @Test
    void onlyAReleaseWithTheSameFieldsReadsAProcedure() throws Exception {
        byte[] sent = codecWith(Deposit.class).write(new Deposit(5));
        ProcedureCodec updated = codecWith(DepositWithFee.class);

        assertEquals(new Deposit(5), codecWith(Deposit.class).read(sent));
        assertEquals(
                "its classes have other fields or versions there",
                assertThrows(NotSerializableException.class, () -> updated.read(sent))
                        .getMessage());
    }

    private ProcedureCodec codecWith(Class<?> procedure) {
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "release",
                ConfigFactory.parseString("uitto.kryo.registrations.\"" + procedure.getName() + "\" = 2000"));
        systems.add(system);
        return new ProcedureCodec(KryoCodec.get(system));
    }
}
