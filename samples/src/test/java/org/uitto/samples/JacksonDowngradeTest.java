package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;
import static org.uitto.samples.PaymentNode.KEY;
import static org.uitto.samples.PaymentNode.TIMEOUT;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.log.NodeId;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.SnapshotOutcome;

/** Version 0.5 cannot compare Jackson classes, so it must refuse each snapshot that lacks a removed property. */
@Tag("long")
@Timeout(600)
class JacksonDowngradeTest {
    private static final String CURRENT = System.getProperty("java.class.path", "");
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    private static final String WITH_FEE = "public record Receipt(long net, long fee) {}";
    private static final String WITHOUT_FEE = "public record Receipt(long net) {}";
    private static final String REMOVAL = "@org.uitto.kryo.Removed(\"fee\") " + WITHOUT_FEE;
    private static final String REFUSAL = "removed while Uitto 0.6 ran";

    private final String fifth = ReleasedJar.pathOfFifth()
            + Arrays.stream(CURRENT.split(File.pathSeparator))
                    .filter(entry -> entry.matches(".*(jackson|lz4|paranamer)[^/]*\\.jar"))
                    .collect(Collectors.joining(File.pathSeparator, File.pathSeparator, ""));
    private final Map<String, Integer> ports = new TreeMap<>(Map.of("a", PortAllocator.next()));
    private final Map<String, ReleasedProcess> nodes = new TreeMap<>();
    private final String contact = "127.0.0.1:" + ports.get("a");
    private final ActorSystem<Void> client =
            PaymentNode.start(PaymentNode.settings(0) + "uitto.contact-points = [\"" + contact + "\"]");

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() {
        nodes.values().forEach(ReleasedProcess::close);
        client.terminate();
        client.getWhenTerminated().toCompletableFuture().join();
    }

    @Test
    void aDowngradedCanaryCopiesTheRemovedValuesFromAPeer() throws Exception {
        ports.put("b", PortAllocator.next());
        ports.put("c", PortAllocator.next());
        startAndPay();

        deploy("a", CURRENT, REMOVAL);
        assertEquals("Receipt[net=100]", readOnCanary());
        takeSnapshot();
        deploy("a", fifth, WITH_FEE).awaitOutput(REFUSAL);
        takeSnapshot(); // Succeeds when it has the copy.

        assertEquals("Receipt[net=100, fee=3]", readOnCanary());
    }

    @Test
    void aFinishedRemovalAllowsADowngradeOnceItsAnnotationIsDeleted() throws Exception {
        startAndPay();
        deploy("a", CURRENT, REMOVAL).awaitOutput("An earlier Uitto version refuses them");
        takeSnapshot();
        deploy("a", fifth, WITH_FEE).awaitOutput(REFUSAL);

        deploy("a", CURRENT, WITHOUT_FEE);
        assertEquals("Receipt[net=100]", readOnCanary());
        takeSnapshot();
        deploy("a", fifth, WITHOUT_FEE);

        assertEquals("Receipt[net=100]", readOnCanary());
    }

    @Test
    void aRemovalFromASubtypeOfAPropertyIsRefused() throws Exception {
        String receipt = """
                import com.fasterxml.jackson.annotation.*;
                public record Receipt(Part part) {
                    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Cash.class))
                    interface Part {}
                    %s
                }
                """;
        String withFee = receipt.formatted("""
                record Cash(long net, long fee) implements Part {}
                public Receipt(long net, long fee) { this(new Cash(net, fee)); }
                """);
        deploy("a", fifth, withFee);
        assertEquals("Receipt[part=Cash[net=100, fee=3]]", PaymentNode.pay(client, 100));
        deploy(
                "a",
                CURRENT,
                receipt.formatted("@org.uitto.kryo.Removed(\"fee\") record Cash(long net) implements Part {}"));
        assertEquals("Receipt[part=Cash[net=100]]", readOnCanary());
        takeSnapshot();

        deploy("a", fifth, withFee).awaitOutput(REFUSAL);
    }

    private void startAndPay() throws Exception {
        for (String node : ports.keySet()) {
            deploy(node, fifth, WITH_FEE);
        }
        assertEquals("Receipt[net=100, fee=3]", PaymentNode.pay(client, 100));
    }

    private String readOnCanary() {
        var operations = Raft.get(client).operations();
        waitAtMost(TIMEOUT).ignoreExceptions().until(() -> {
            operations
                    .transferLeadership(KEY.group(), Optional.of(new NodeId("a")), ATTEMPT)
                    .toCompletableFuture()
                    .join();
            return operations
                    .status(KEY.group(), contact, ATTEMPT)
                    .toCompletableFuture()
                    .join()
                    .group()
                    .leader()
                    .equals(Optional.of(new NodeId("a")));
        });
        return PaymentNode.pay(client, 0);
    }

    private void takeSnapshot() {
        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> Raft.get(client)
                                .operations()
                                .takeSnapshot(KEY.group(), contact, ATTEMPT)
                                .toCompletableFuture()
                                .join(),
                        outcome -> outcome.result() == SnapshotOutcome.Result.NOTHING_NEW && outcome.index() > 0);
    }

    private ReleasedProcess deploy(String node, String uitto, String receipt) throws Exception {
        ReleasedProcess running = nodes.get(node);
        if (running != null) {
            running.stop();
        }
        int ownPort = Objects.requireNonNull(ports.get(node));
        StringBuilder settings =
                new StringBuilder(PaymentNode.settings(ownPort) + """
                payment.event = "shop.Receipt"
                pekko.actor.serialization-bindings."shop.Receipt" = jackson-json
                uitto { node = %s, data-directory = "%s" }
                """.formatted(node, folder.resolve(node)));
        ports.forEach((name, port) -> settings.append("uitto.members." + name + " = \"127.0.0.1:" + port + "\"\n"));
        ReleasedProcess started = new ReleasedProcess(
                folder, uitto + File.pathSeparator + compile(receipt), PaymentNode.class, settings.toString());
        nodes.put(node, started);
        return started;
    }

    private Path compile(String receipt) throws IOException {
        Path classes = Files.createTempDirectory(folder, "release");
        Path source = Files.writeString(classes.resolve("Receipt.java"), "package shop; " + receipt);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                CURRENT,
                                "-d",
                                classes.toString(),
                                source.toString()));
        return classes;
    }
}
