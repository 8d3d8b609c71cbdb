package org.uitto.samples.tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.uitto.samples.tickets.Tickets.await;
import static org.uitto.samples.tickets.Tickets.get;
import static org.uitto.samples.tickets.Tickets.request;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.uitto.spring.UittoTest;
import org.uitto.testkit.ReleasedValues;
import org.uitto.testkit.entity.TestClock;

/** The sample, and with it the starter, on Spring Boot 4.2. */
@Tag("thorough")
@UittoTest
@Tag("acceptance")
class TicketsTest {
    @LocalServerPort
    private int port;

    @Value("${uitto.members}")
    private String members = "";

    @BeforeEach
    void awaitReady() {
        Tickets.awaitReady(port);
    }

    private String book(String show, int seats, String key) throws InterruptedException {
        return request(port, "POST", "/shows/" + show + "/bookings?customer=" + show + "-fan&seats=" + seats, key);
    }

    @Test
    void aRepeatedBookingIsChargedOnceAndASoldOutShowIsNotOffered() throws Exception {
        request(port, "PUT", "/shows/jazz?city=Oulu&seats=3&priceCents=1000", "none");

        assertThat(book("jazz", 2, "first")).contains("200", "\"free\":1").isEqualTo(book("jazz", 2, "first"));
        assertThat(get(port, "/shows?city=Oulu")).contains("\"show\":\"jazz\",\"free\":1");
        assertThat(book("jazz", 1, "second")).startsWith("200");

        assertThat(get(port, "/shows?city=Oulu")).contains("\"offers\":[]");
        await().until(() -> get(port, "/customers/jazz-fan"), "200 {\"cents\":3000}"::equals);
    }

    private String reserve(String show, int seats, String key) throws InterruptedException {
        return request(port, "POST", "/shows/" + show + "/reservations?customer=" + show + "-fan&seats=" + seats, key);
    }

    private static String pathOf(String reserved) {
        assertThat(reserved).startsWith("200");
        return reserved.replaceFirst(".*\"id\":\"(.*)\".*", "/reservations/$1");
    }

    @Test
    void aReservationEndsInTimeUnlessItIsBoughtOrCancelled(@Autowired TestClock clock) throws Exception {
        request(port, "PUT", "/shows/opera?city=Turku&seats=8&priceCents=1000", "none");
        String bought = pathOf(reserve("opera", 1, "first"));
        String cancelled = pathOf(reserve("opera", 2, "second"));
        String forgotten = pathOf(reserve("opera", 4, "third"));
        assertThat(pathOf(reserve("opera", 4, "third"))).isEqualTo(forgotten);
        assertThat(reserve("opera", 2, "fourth")).startsWith("409").contains("The show has 1 free seats.");

        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(request(port, "PUT", bought + "/booking", "none")).startsWith("200");
            assertThat(request(port, "DELETE", cancelled, "none")).startsWith("200");
        }
        assertThat(clock.advance(Duration.ofMinutes(1))).isEmpty();
        assertThat(get(port, "/shows?city=Turku")).contains("\"free\":3,");
        assertThat(clock.advance(Duration.ofMinutes(4))).isEmpty();

        assertThat(get(port, "/shows?city=Turku")).contains("\"free\":7,");
        assertThat(request(port, "PUT", forgotten + "/booking", "none")).startsWith("410");
        assertThat(request(port, "DELETE", bought, "none")).startsWith("409");
        await().until(() -> get(port, "/customers/opera-fan"), "200 {\"cents\":1000}"::equals);
    }

    @Test
    void readsWhatReleasedClassesHaveWritten() {
        ReleasedValues.in(Path.of("src/test/resources/released-values.txt"))
                .classesOf(Show.class, Customer.class, Reservation.class, Reservation.End.class)
                .check();
    }

    @Test
    void failuresAreProblemDetails() throws Exception {
        assertThat(book("folk", 1, "first")).startsWith("409").contains("The show has 0 free seats.");
        assertThat(book("folk", 2, "first")).startsWith("422").contains("\"retrySafe\":false");
        assertThat(book("folk", 1, "k".repeat(256))).startsWith("400").contains("An idempotency key");
        assertThat(book("folk", -1, "third")).startsWith("400").contains("seats are positive");
        assertThat(get(port, "/shows?city=Oulu&cursor=bad")).startsWith("400").contains("The cursor is invalid");
    }

    @Test
    void actuatorReportsOnTheNode() throws Exception {
        assertThat(get(port, "/actuator/health/liveness")).startsWith("200");
        assertThat(get(port, "/actuator/metrics/uitto.node.undelivered.commands"))
                .startsWith("200")
                .contains("tickets");
    }

    @Test
    void theJarRunsOperatorCommandsWithItsOwnSettings(@TempDir Path folder) throws Exception {
        assertThat(Tickets.run(
                        folder, Map.of("UITTO_MEMBERS", members), "uitto", "groups", "--json", "--timeout", "60"))
                .startsWith("0 {")
                .contains("shared-main", "\"Show\"", "\"Customer\"");
    }

    @Test
    void theJarRefusesAMistypedSetting(@TempDir Path folder) throws Exception {
        assertThat(Tickets.run(folder, Map.of(), "--uitto.noed=b", "--server.port=0"))
                .startsWith("1 ")
                .contains("APPLICATION FAILED TO START", "Did you mean uitto.node?");
    }
}
