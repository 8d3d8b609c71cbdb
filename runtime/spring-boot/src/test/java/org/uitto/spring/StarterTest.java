package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;

/** A web application whose production settings the annotation overrides. */
@UittoTest(
        classes = CounterApplication.class,
        properties = {
            "uitto.proxy.give-up-after=60s",
            "uitto.node=${NODE}",
            "uitto.members.b=127.0.0.1:1",
            "uitto.journal.directory=target/production",
            "uitto.backup.location=target/production",
            "uitto.backup.restore-from=target/former-production",
            "uitto.backup.s3.secret-access-key=${S3_SECRET}",
            "uitto.zone=${ZONE}",
            "pekko.remote.artery.transport=tls-tcp",
            "pekko.remote.artery.ssl.config-ssl-engine.key-store=tls/a.p12",
            "pekko.remote.artery.ssl.config-ssl-engine.key-store-password=${TLS_PASSWORD}"
        })
@DirtiesContext
class StarterTest {
    private final ApplicationContext context;

    StarterTest(ApplicationContext context) {
        this.context = context;
    }

    private String post(String path) throws IOException {
        return CounterApplication.request(context, "POST", path);
    }

    private String probe(String name) throws IOException {
        return CounterApplication.request(context, "GET", "/actuator/health/" + name);
    }

    @Test
    void hostsTheEntityBeanInATemporaryDirectory() throws IOException {
        assertEquals("200 2", post("/counters/a?amount=2&key=1"));
        assertEquals("200 2", post("/counters/a?amount=2&key=1"));
        assertEquals("200 5", post("/counters/a?amount=3&key=2"));

        assertEquals("uitto", context.getBean(ActorSystem.class).name());
        assertEquals("empty", context.getBean(Transactions.class).run(_ -> "empty"));
        assertEquals("empty", context.getBean(BlockingTransactions.class).call(new Constant("empty")));
        assertFalse(Files.exists(Path.of("target/production")));
    }

    @ParameterizedTest
    @CsvSource({
        "amount=2&key=used, 422, already used",
        "amount=0&key=refused, 409, Nothing to add",
        "amount=1&key=, 400, An idempotency key must have",
        "amount=-1&key=throws, 500, The request failed",
        "amount=-2&key=silent, 504, may have taken effect"
    })
    void reportsAFailureAsAProblem(String query, int status, String detail) throws IOException {
        assertEquals("200 1", post("/counters/b?amount=1&key=used"));

        String response = post("/counters/b?" + query);

        assertTrue(response.startsWith(status + " ") && response.contains(detail), response);
        assertTrue(response.contains("\"retrySafe\":false"), response);
        assertFalse(response.matches(".*(secret|Exception|pekko|entities-).*"), response);
    }

    @Test
    void isReadyOnlyIfTheApplicationIsToo() throws IOException {
        await().until(() -> probe("readiness").startsWith("200"));

        AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
        String refusing = probe("readiness");
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);

        assertEquals("503 {\"status\":\"OUT_OF_SERVICE\"}", refusing);
        assertEquals("200 {\"status\":\"UP\"}", probe("liveness"));
    }

    @Test
    void contributesMetricsAndTraces() throws IOException {
        post("/counters/c?amount=1&key=1");

        await().until(() -> context.getBean(MeterRegistry.class).getMeters().stream()
                .anyMatch(meter -> "shared-main".equals(meter.getId().getTag("group"))));
        await().until(() -> context.getBean(CounterApplication.class).spans.getFinishedSpanItems().stream()
                .anyMatch(span -> span.getName().equals("uitto.handle")));
    }

    record Constant(String text) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            return text;
        }
    }
}
