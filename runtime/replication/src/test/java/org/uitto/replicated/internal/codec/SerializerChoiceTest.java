package org.uitto.replicated.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.Logging;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.idempotency.ResultCodec;

class SerializerChoiceTest {
    @Test
    void writesValuesOfTheJdkWithoutAWarningAboutJavaSerialization() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.defaultReference());
        try {
            TestProbe<Logging.Warning> warnings = kit.createTestProbe();
            var classic = kit.system().classicSystem();
            classic.eventStream().subscribe(Adapter.toClassic(warnings.getRef()), Logging.Warning.class);
            ResultCodec codec = new ResultCodec(kit.system());

            for (Object value : List.of(
                    BigDecimal.TEN,
                    new HashMap<>(Map.of("a", 1L)),
                    List.of(Instant.EPOCH),
                    LocalDate.EPOCH,
                    Optional.of(new UUID(1, 2)))) {
                assertEquals(value, codec.read(codec.write(value)));
            }
            codec.write(StatusReply.error(new NoSuchElementException()));

            classic.log().warning("The end");
            assertEquals("The end", warnings.receiveMessage().message());
        } finally {
            kit.shutdownTestKit();
        }
    }
}
