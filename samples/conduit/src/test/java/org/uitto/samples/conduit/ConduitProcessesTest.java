package org.uitto.samples.conduit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.uitto.samples.conduit.Client.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.conduit.Client.Response;
import org.uitto.tools.server.LoopbackPorts;

/** Races sign-ups and renames on three processes, while the leader of the users is killed. The nodes' logs are kept if the test fails. */
@Tag("thorough")
@Timeout(1200)
class ConduitProcessesTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int RACERS = 6;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    private final List<Client> clients =
            NODES.stream().map(_ -> new Client(LoopbackPorts.one(), "")).toList();
    private final String members =
            NODES.stream().map(id -> id + "=127.0.0.1:" + LoopbackPorts.one()).collect(Collectors.joining(","));
    private final Map<Integer, Process> processes = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger requestCount = new AtomicInteger();
    private final AtomicInteger failureCount = new AtomicInteger();

    /** The name that each address must have in the end. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    @AfterEach
    void killAll() throws InterruptedException {
        threads.shutdownNow();
        for (Process process : processes.values()) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void noValueIsTakenTwiceNoUserIsStrandedAndNoFreeValueIsRefused() throws Exception {
        for (int node = 0; node < NODES.size(); node++) {
            start(node);
        }
        clients.forEach(Client::awaitReady);
        round("first");
        for (String phase : List.of("x", "y")) {
            int leader = await().until(this::leader, node -> node >= 0);
            int before = requestCount.get();
            // The rounds drift apart, so that the kill meets both sign-ups and renames.
            Future<?> load = threads.submit(() -> race(i ->
                    IntStream.range(0, 2).mapToObj(n -> round(phase + i + n)).toList()));
            await().pollInterval(Duration.ofMillis(2))
                    .until(() -> requestCount.get() > before + (phase.equals("x") ? 45 : 125) || load.isDone());
            Objects.requireNonNull(processes.get(leader)).destroyForcibly().waitFor();
            load.get();
            start(leader);
            clients.forEach(Client::awaitReady);
        }

        assertThat(failureCount.get()).isPositive();
        assertThat(names.values()).doesNotHaveDuplicates();
        names.forEach((email, name) ->
                assertThat(logIn(email).expect(200).at("/user/username")).isEqualTo(name));
    }

    /** Returns the winner of the rename. */
    private int round(String round) {
        IntFunction<String> email = i -> round + "-" + i + "@example.com";
        // All want one name. Each loser's address must stay free, also while another failing sign-up has it.
        List<Optional<Response>> first = race(i -> signUp(round, email.apply(i)));
        assertThat(first).filteredOn(Optional::isPresent).hasSize(1);
        List<Response> accounts = race(i -> first.get(i).orElseGet(() -> {
            var failing =
                    CompletableFuture.supplyAsync(() -> send(client -> client.signUp(round, email.apply(i))), threads);
            Response account = signUp(round + "-" + i, email.apply(i)).orElseThrow();
            failing.join().expect(409);
            return account;
        }));

        String rename = "PUT /api/user {'user':{'username':'" + round + "-new'}}";
        List<Integer> statuses = race(
                i -> send(client -> client.as(accounts.get(i)).send(rename)).status());
        assertThat(statuses).containsOnly(200, 409).containsOnlyOnce(200);
        int winner = statuses.indexOf(200);
        names.put(email.apply(winner), round + "-new");
        assertThat(signUp(accounts.get(winner).at("/user/username"), email.apply(RACERS)))
                .as("the freed name")
                .isPresent();
        return winner;
    }

    /** A repeat is refused if an interrupted attempt has succeeded. The user must then be able to log in. */
    private Optional<Response> signUp(String name, String email) {
        Response response = send(client -> client.signUp(name, email));
        Response account = response.status() == 409 ? logIn(email) : response;
        if (account.status() == 401) {
            return Optional.empty();
        }
        assertThat(account.expect(response.status() == 409 ? 200 : 201).at("/user/username"))
                .isEqualTo(name);
        names.put(email, name);
        return Optional.of(account);
    }

    private Response logIn(String email) {
        return send(client -> client.logIn(email, "secret"));
    }

    /** Sends a request to the nodes in turn, until its outcome is known. */
    private Response send(Function<Client, Response> request) {
        return await().until(
                        () -> {
                            Response response =
                                    request.apply(clients.get(requestCount.incrementAndGet() % clients.size()));
                            failureCount.addAndGet(response.isDefinite() ? 0 : 1);
                            return response;
                        },
                        Response::isDefinite);
    }

    private <T> List<T> race(IntFunction<T> racer) {
        var running = IntStream.range(0, RACERS)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> racer.apply(i), threads))
                .toList();
        return running.stream().map(CompletableFuture::join).toList();
    }

    private int leader() {
        return clients.stream()
                .map(client -> client.send("GET /actuator/metrics/uitto.group.role?tag=group:shared-main"))
                .map(metric -> metric.status() == 200
                        && metric.at("/measurements/0/value").equals("6.0"))
                .toList()
                .indexOf(true);
    }

    private void start(int node) throws IOException {
        String name = NODES.get(node);
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ConduitApplication.class.getName(),
                "--uitto.node=" + name,
                "--uitto.members=" + members,
                "--uitto.data-directory=" + folder.resolve(name),
                "--server.port=" + clients.get(node).port(),
                "--management.endpoints.web.exposure.include=health,metrics",
                "--conduit.hash-iterations=10");
        var log = ProcessBuilder.Redirect.appendTo(folder.resolve(name + ".log").toFile());
        processes.put(
                node, builder.redirectErrorStream(true).redirectOutput(log).start());
    }
}
