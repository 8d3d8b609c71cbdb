package org.uitto.samples.tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.uitto.samples.tickets.Tickets.await;
import static org.uitto.samples.tickets.Tickets.get;
import static org.uitto.samples.tickets.Tickets.request;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the executable jar on three processes, with no other file than the one inside it. The nodes' logs are kept if the test fails. */
@Tag("long")
@Timeout(1200)
class TicketsProcessesTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int SEATS = 1_000_000;
    private static final int PRICE_CENTS = 1_250;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    /** The jar that a node starts with. */
    private Path release = Tickets.JAR;

    private final Map<String, Integer> webPorts =
            NODES.stream().collect(Collectors.toMap(id -> id, _ -> LoopbackPorts.one()));
    private final Map<String, String> variables = Map.of(
            "UITTO_MEMBERS",
            NODES.stream().map(id -> id + "=127.0.0.1:" + LoopbackPorts.one()).collect(Collectors.joining(",")));
    private final Map<String, Process> processes = new HashMap<>();
    private final AtomicInteger booked = new AtomicInteger();
    private final AtomicBoolean isBooking = new AtomicBoolean(true);
    private final FutureTask<Boolean> load = new FutureTask<>(this::bookUntilStopped);

    @AfterEach
    void killAll() throws InterruptedException {
        load.cancel(true);
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void keepsItsTotalsThroughAKillARollingUpdateAndARestore() throws Exception {
        release = Tickets.releaseWithoutTheView(folder);
        start("a");
        await().until(() -> get(webPort("a"), "/actuator/health/liveness").startsWith("200"));
        assertThat(get(webPort("a"), "/actuator/health/readiness")).startsWith("503");
        startAndAwait("b", "c");
        String open = "/shows/jazz?city=Oulu&seats=" + SEATS + "&priceCents=" + PRICE_CENTS;
        await().until(() -> request(webPort("a"), "PUT", open, "none").matches("(200|409) .*"));
        new Thread(load).start();

        awaitBookings();
        // The command fails while a group has no leader, or a busy node is slow to reply.
        String groups = await().until(
                        () -> Tickets.run(folder, variables, "uitto", "groups", "--json", "--timeout", "60"),
                        result -> result.startsWith("0 "));
        String leader = groups.replaceFirst("(?s).*\"shared-main\",\"leader\":\"(\\w)\".*", "$1");
        process(leader).destroyForcibly().waitFor();
        awaitBookings();
        startAndAwait(leader);
        assertThat(get(webPort("a"), "/shows?city=Oulu")).as("without the view").startsWith("5");
        release = Tickets.JAR;
        for (String node : NODES) {
            process(node).destroy();
            assertThat(process(node).waitFor()).isEqualTo(143);
            awaitBookings();
            startAndAwait(node);
        }
        isBooking.set(false);
        load.get();
        assertTotals();

        assertConsoleShowsTheData();
        uitto("backup", "all", "monday.uitto", "--timeout", "60");
        killAll();
        Files.move(folder.resolve("data"), folder.resolve("lost"));
        assertThat(uitto("restore", "monday.uitto", "--uitto.node=a")).contains("to node a");
        startAndAwait("a");
        startAndAwait("b", "c");
        assertThat(book("c", 0)).as("the first reply").contains("\"free\":" + (SEATS - 1));
        assertTotals();
    }

    private void assertConsoleShowsTheData() throws IOException, InterruptedException {
        Process console = Tickets.jar(release, folder, variables, "uitto", "console", "--timeout", "60")
                .redirectError(folder.resolve("console.log").toFile())
                .start();
        processes.put("console", console);
        URI link = URI.create(console.inputReader().readLine());
        assertThat(get(link.getPort(), "/")).contains("Uitto console");
        URLConnection request =
                link.resolve("/api/entity?type=Show&id=jazz").toURL().openConnection();
        request.setRequestProperty("Authorization", link.getFragment().replace("secret=", "Bearer "));
        try (InputStream state = request.getInputStream()) {
            assertThat(state.readAllBytes()).asString().contains("Oulu");
        }
    }

    private int webPort(String node) {
        return Objects.requireNonNull(webPorts.get(node), node);
    }

    private Process process(String node) {
        return Objects.requireNonNull(processes.get(node), node);
    }

    private void start(String node) throws IOException {
        Files.createDirectories(folder.resolve("data").resolve(node));
        processes.put(
                node,
                Tickets.jar(release, folder, variables, "--uitto.node=" + node, "--server.port=" + webPort(node))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(
                                folder.resolve(node + ".log").toFile()))
                        .start());
    }

    private void startAndAwait(String... nodes) throws IOException {
        for (String node : nodes) {
            start(node);
        }
        for (String node : nodes) {
            Tickets.awaitReady(webPort(node));
        }
    }

    private String uitto(String... command) throws IOException, InterruptedException {
        String result = Tickets.run(folder, variables, ("uitto " + String.join(" ", command)).split(" "));
        assertThat(result).startsWith("0 ");
        return result;
    }

    private String book(String node, int number) throws InterruptedException {
        return request(webPort(node), "POST", "/shows/jazz/bookings?customer=anna&seats=1", "booking-" + number);
    }

    /** Books one seat at a time, and repeats each request on the next node until one confirms it. */
    private boolean bookUntilStopped() throws InterruptedException {
        boolean isConfirmed = true;
        for (int attempt = 0; isBooking.get() || !isConfirmed; attempt++) {
            String response = book(NODES.get(attempt % NODES.size()), booked.get());
            isConfirmed = response.startsWith("200");
            if (isConfirmed) {
                assertThat(response).contains("\"free\":" + (SEATS - booked.incrementAndGet()));
            }
            Thread.sleep(100); // Leaves the processor to the node that is starting.
        }
        return true;
    }

    private void awaitBookings() {
        int before = booked.get();
        await().until(() -> booked.get() >= before + 3 || (load.isDone() && load.get()));
    }

    private void assertTotals() {
        for (int port : webPorts.values()) {
            await().untilAsserted(() -> {
                assertThat(get(port, "/shows?city=Oulu")).contains("\"free\":" + (SEATS - booked.get()) + ",");
                assertThat(get(port, "/customers/anna"))
                        .isEqualTo("200 {\"cents\":" + booked.get() * PRICE_CENTS + "}");
            });
        }
    }
}
