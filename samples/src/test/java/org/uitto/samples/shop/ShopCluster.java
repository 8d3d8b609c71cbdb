package org.uitto.samples.shop;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.postgresql.ds.PGSimpleDataSource;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeStatuses;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.role.GroupStatus;
import org.uitto.samples.journals.PostgresqlServer;
import org.uitto.samples.shop.ObservedShopNode.Batch;
import org.uitto.tools.commandline.ActorSystems;

/** The shop on three processes, with a database and a client in this process. */
final class ShopCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Provides the configuration files; its own nodes are never started. */
    private final LocalCluster files;

    private final PGSimpleDataSource database = new PGSimpleDataSource();
    private final String jdbcUrl;
    private final List<String> javaOptions;
    private final ActorSystem<Void> client;
    private final Map<String, Process> processes = new HashMap<>();
    private final Map<String, Batch> latestByTag = new ConcurrentHashMap<>();
    private final Queue<String> output = new ConcurrentLinkedQueue<>();

    /** @param settings additional settings of the nodes */
    ShopCluster(PostgresqlServer server, String settings, List<String> javaOptions) throws Exception {
        server.createDatabase("shop");
        this.jdbcUrl = "jdbc:postgresql://" + server.address() + "/shop?user=uitto";
        this.javaOptions = javaOptions;
        database.setURL(jdbcUrl);
        files = LocalCluster.create(
                SampleActor.ACCOUNTS, new LocalCluster.Options(LocalCluster.SHARED_LOG + settings, List.of()));
        client = ActorSystems.startClient(ShopNode.load(files.clientConfig()));
    }

    ActorSystem<Void> client() {
        return client;
    }

    /** Returns the URI of a node's HTTP API. */
    String uri(String node) {
        return files.pages(node);
    }

    /** Starts the nodes that are not running. */
    void startAll() throws IOException {
        for (String node : LocalCluster.NODES) {
            if (!processes.containsKey(node)) {
                List<String> command = new ArrayList<>(javaOptions);
                command.add(
                        0,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString());
                command.addAll(List.of("-cp", LocalCluster.OWN_CLASS_PATH, ObservedShopNode.class.getName()));
                command.addAll(List.of(files.configOf(node).toString(), jdbcUrl));
                Process process =
                        new ProcessBuilder(command).redirectErrorStream(true).start();
                processes.put(node, process);
                new Thread(() -> read(node, process), "shop-output-" + node).start();
            }
        }
    }

    private void read(String node, Process process) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (Batch.isBatch(line)) {
                    Batch batch = Batch.parse(node, line);
                    latestByTag.put(batch.tag(), batch);
                } else {
                    output.add(node + ": " + line);
                }
            }
        } catch (IOException e) {
            output.add(node + ": " + e);
        }
    }

    /** Waits until every node projects a tag, and no tag is more than a second behind. Needs a load. */
    void awaitProjectingEverywhere() throws Exception {
        await(
                "every node projects",
                () -> isProjectedSince(System.currentTimeMillis() - 1_000)
                        && latestByTag.values().stream()
                                        .map(Batch::node)
                                        .distinct()
                                        .count()
                                == LocalCluster.NODES.size());
    }

    private boolean isProjectedSince(long millis) {
        return latestByTag.values().stream()
                        .filter(batch -> batch.newestMillis() > millis)
                        .count()
                == Cart.TAGS.size();
    }

    /** Returns the leader of the carts. */
    String leader() throws Exception {
        List<String> leaders = new ArrayList<>();
        await("the carts have a leader", () -> {
            for (String node : processes.keySet()) {
                if (groupsLedBy(node).contains("shared-main")) {
                    leaders.add(node);
                }
            }
            return !leaders.isEmpty();
        });
        return leaders.getFirst();
    }

    List<String> groupsLedBy(String node) throws InterruptedException {
        return new NodeStatuses(client, files)
                .of(node).stream()
                        .flatMap(status -> status.groups().stream())
                        .filter(replica -> replica.group().role() == GroupStatus.Role.LEADER)
                        .map(replica -> replica.group().group().value())
                        .toList();
    }

    /** Returns a node other than the leader of the carts, preferably one that leads the group of the leases. */
    String follower() throws Exception {
        List<String> others = new ArrayList<>(LocalCluster.NODES);
        others.remove(leader());
        return others.get(groupsLedBy(others.getFirst()).isEmpty() ? 1 : 0);
    }

    /** Kills a node that projects, and waits until the others have taken over. Needs a load. */
    void kill(String node) throws Exception {
        await(node + " projects", () -> isProjecting(node));
        Objects.requireNonNull(processes.remove(node)).destroyForcibly().waitFor();
        await("the projections of " + node + " resume", () -> !isProjecting(node));
        long resumedMillis = System.currentTimeMillis();
        await("the projections catch up", () -> isProjectedSince(resumedMillis));
    }

    private boolean isProjecting(String node) {
        return latestByTag.values().stream().anyMatch(batch -> batch.node().equals(node));
    }

    /** Waits until the view has exactly these quantities. */
    void awaitView(Map<String, Long> expected) throws Exception {
        try {
            await("the view is exact", () -> PopularityTable.top(database).equals(expected));
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new AssertionError("Expected " + expected + ", but the view has " + PopularityTable.top(database), e);
        }
    }

    private void await(String description, Callable<Boolean> condition) {
        waitAtMost(TIMEOUT)
                .alias(description)
                .timeoutMessage(() -> String.join("\n", output))
                .failFastWithReason(
                        () -> "A node exited before " + description + ":\n" + String.join("\n", output),
                        () -> !processes.values().stream().allMatch(Process::isAlive))
                .until(condition);
    }

    @Override
    public void close() {
        ActorSystems.stopClient(client);
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        files.close();
    }
}
