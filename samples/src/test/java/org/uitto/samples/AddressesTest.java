package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeHostPlacement;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.server.LoopbackPorts;

/** Nodes on IPv6 and behind NAT. For addresses that change, see {@link org.uitto.samples.deployment.PodsTest}. */
@Tag("long")
@Timeout(600)
class AddressesTest {
    private static final String IPV6 = "[::1]";

    private static CommandRun counter(Path config, String... arguments) {
        List<String> command = new ArrayList<>(List.of("counter"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--config", config.toString()));
        return CommandRun.of(command.toArray(String[]::new));
    }

    private static void add(LocalCluster cluster, int sum) {
        CommandRun run = counter(cluster.clientConfig(), "add", "5", "--timeout", "120");
        assertEquals(0, run.exitCode(), () -> run.err() + cluster.lastOutput());
        assertEquals(sum + "\n", run.out());
    }

    /** Checks that the nodes reach each other: the cluster stays available when a, and later b, is killed. */
    private static void assertSurvivesKillsInTurn(LocalCluster cluster) {
        cluster.startAll();
        LocalCluster.NODES.forEach(node -> ReadinessProbe.await(cluster, node));
        add(cluster, 5);
        cluster.kill("a");
        add(cluster, 10);
        cluster.start("a");
        ReadinessProbe.await(cluster, "a");
        cluster.kill("b");
        add(cluster, 15);
    }

    private static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(IPV6))) {
            return socket.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void membersWorkWithIpv6Addresses(@TempDir Path folder) throws IOException {
        assumeTrue(hasIpv6(), "loopback has no IPv6 address here");
        NodeHostPlacement placement = new NodeHostPlacement() {
            @Override
            public List<String> nodes() {
                return LocalCluster.NODES;
            }

            @Override
            public String hostOf(String node) {
                return IPV6;
            }

            @Override
            public String clientHost() {
                return IPV6;
            }
        };
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER, LocalCluster.Options.NONE.at(placement))) {
            assertSurvivesKillsInTurn(cluster);

            // A node does not accept another spelling of its address, and the client's error explains that.
            String other = cluster.contact("c").replace(IPV6, "[0:0:0:0:0:0:0:1]");
            Path config = Files.writeString(
                    folder.resolve("other.conf"),
                    "include required(file(\"" + cluster.clientConfig() + "\"))\nuitto.contact-points = [\"" + other
                            + "\"]\n");
            String expected = "the actor system there is pekko://uitto@" + cluster.contact("c");
            String error = "";
            for (int seconds = 10;
                    seconds <= 40 && !error.contains(expected);
                    seconds *= 2) { // Diagnosis takes longer on a busy machine.
                error = counter(config, "get", "--timeout", String.valueOf(seconds))
                        .err();
            }
            assertTrue(error.contains(expected), error);
        }
    }

    @Test
    void membersWorkBehindNat() throws IOException {
        Map<String, Integer> own = new TreeMap<>();
        LocalCluster.NODES.forEach(node -> own.put(node, LoopbackPorts.one()));
        NodeHostPlacement placement = new NodeHostPlacement() {
            @Override
            public List<String> nodes() {
                return LocalCluster.NODES;
            }

            @Override
            public Map<String, String> environment(String node) {
                return Map.of("OWN_PORT", String.valueOf(own.get(node)));
            }
        };
        LocalCluster.Options behindNat = new LocalCluster.Options(
                        "pekko.remote.artery.bind { hostname = \"127.0.0.1\", port = ${OWN_PORT} }", List.of())
                .at(placement);
        List<NatGateway> gateways = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER, behindNat)) {
            for (String node : LocalCluster.NODES) {
                String contact = cluster.contact(node);
                int outside = Integer.parseInt(contact.substring(contact.lastIndexOf(':') + 1));
                gateways.add(NatGateway.open(outside, own.getOrDefault(node, 0)));
            }
            assertSurvivesKillsInTurn(cluster);
        } finally {
            for (NatGateway gateway : gateways) {
                gateway.close();
            }
        }
    }
}
