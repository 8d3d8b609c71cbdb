package org.uitto.samples.tickets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.samples.tickets.Tickets.await;
import static org.uitto.samples.tickets.Tickets.get;
import static org.uitto.samples.tickets.Tickets.request;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.uitto.tools.server.LoopbackPorts;

/** The page in Debian's Chromium, on three processes. The nodes' logs are kept if the test fails. */
@Tag("thorough")
@Timeout(600)
class TicketsPageTest {
    private static final File CHROMIUM = new File("/usr/bin/chromium");
    private static final File DRIVER = new File("/usr/bin/chromedriver");
    private static final List<String> NODES = List.of("a", "b", "c");

    private record Node(int port, Process process) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, String> variables = Map.of(
            "UITTO_MEMBERS",
            NODES.stream().map(id -> id + "=127.0.0.1:" + LoopbackPorts.one()).collect(Collectors.joining(",")));

    @AfterEach
    void killAll() throws InterruptedException {
        for (Node node : nodes.values()) {
            node.process().destroyForcibly().waitFor();
        }
    }

    @Test
    void showsFreeSeatsLiveAndANewLeaderEndsTheReservation() throws Exception {
        assumeTrue(CHROMIUM.canExecute() && DRIVER.canExecute(), "Needs the packages chromium and chromium-driver");
        for (String id : NODES) {
            start(id);
        }
        nodes.values().forEach(node -> Tickets.awaitReady(node.port()));
        ChromeDriver page = new ChromeDriver(
                new ChromeDriverService.Builder().usingDriverExecutable(DRIVER).build(),
                new ChromeOptions()
                        .setBinary(CHROMIUM)
                        .addArguments("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"));
        try {
            Node leader = leader();
            int port = nodes.values().stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow()
                    .port();
            page.get("http://127.0.0.1:" + port + "/");
            awaitText(page, "status", "No show has free seats here.");
            request(port, "PUT", "/shows/jazz?city=Oulu&seats=10&priceCents=1250", "none");
            request(port, "PUT", "/shows/%3Cb%3Etango?city=Oulu&seats=250&priceCents=900", "none");
            awaitText(page, "shows", "<b>tango");
            request(leader.port(), "POST", "/shows/jazz/bookings?customer=bert&seats=2", "first");
            awaitFreeSeats(page, 8);

            page.findElement(By.id("customer")).sendKeys("anna");
            reserve(page);
            awaitFreeSeats(page, 7);
            leader.process().destroyForcibly().waitFor();
            Files.write(Path.of("target", "tickets.png"), page.getScreenshotAs(OutputType.BYTES));

            awaitText(page, "state", "Your reservation has ended.");
            awaitFreeSeats(page, 8);
            reserve(page);
            page.navigate().refresh();
            awaitText(page, "actions", "Buy");
            page.findElement(By.id("buy")).click();
            awaitText(page, "state", "You have bought 1 seat for jazz.");
            awaitFreeSeats(page, 7);
            await().until(() -> get(port, "/customers/anna"), "200 {\"cents\":1250}"::equals);
        } finally {
            page.quit();
        }
    }

    private static void reserve(ChromeDriver page) {
        page.findElement(By.cssSelector("[data-show=jazz] button")).click();
        awaitText(page, "state", "You have reserved 1 seat for jazz until");
    }

    private static void awaitFreeSeats(ChromeDriver page, int count) {
        awaitText(page, "shows", "jazz €12.50 " + count + " Reserve");
    }

    private static void awaitText(ChromeDriver page, String id, String text) {
        await().untilAsserted(
                        () -> assertThat(page.findElement(By.id(id)).getText()).contains(text));
    }

    private Node leader() {
        String metric = "/actuator/metrics/uitto.group.role?tag=group:shared-main";
        return await().until(
                        () -> {
                            for (Node node : nodes.values()) {
                                if (get(node.port(), metric).contains("\"value\":6.0")) {
                                    return node;
                                }
                            }
                            return null;
                        },
                        Objects::nonNull);
    }

    private void start(String id) throws IOException {
        Files.createDirectories(folder.resolve("data").resolve(id));
        int port = LoopbackPorts.one();
        Process process = Tickets.java(
                        List.of("-cp", System.getProperty("java.class.path"), TicketsApplication.class.getName()),
                        folder,
                        variables,
                        "--uitto.node=" + id,
                        "--server.port=" + port,
                        "--tickets.reservation-time=20s")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(id + ".log").toFile())
                .start();
        nodes.put(id, new Node(port, process));
    }
}
