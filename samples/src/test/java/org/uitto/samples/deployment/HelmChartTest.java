package org.uitto.samples.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.samples.etcd.Kubernetes;
import org.uitto.tools.server.LoopbackPorts;

/** Installs {@code config/helm} with the real Helm and control plane. {@link Kubelet} runs the pods as processes, so no container is run. */
@Tag("long")
@Timeout(1200)
class HelmChartTest {
    private static final String CHART = "../config/helm";
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/default/statefulsets/shop";
    private static final String PASSWORD = "test-password";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    /** Keeps the nodes on loopback, and shortens the time until a new one gets replicas. */
    private static final String VALUES = """
            image: never-pulled
            args: [node, --config, /etc/uitto/node.conf, --actor, accounts, --end-with-parent]
            port: %d
            webPort: %d
            tlsSecret: shop-tls
            settings: |
              pekko.remote.artery.bind.hostname = ""
              uitto-web.bind-hostname = ""
              uitto.entities.groups = 4
              uitto.auto-balance.repair-after = 40 s
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("command.out").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("HELM_"));
        builder.environment().put("HOME", folder.toString());
        builder.environment()
                .put("KUBECONFIG", folder.resolve("kubernetes/kubeconfig").toString());
        builder.environment().put("UITTO_TLS_PASSWORD", PASSWORD);
        return builder.start();
    }

    private String output() throws IOException {
        return Files.readString(folder.resolve("command.out"));
    }

    @Test
    void growsToFiveNodesAndShrinksUnderLoad() throws Exception {
        assumeTrue(DebianEtcd.has("helm") && DebianEtcd.has("etcd"), "Needs helm and etcd on the PATH");
        assumeTrue(Kubernetes.isInstalled(), Kubernetes.MISSING);
        Files.writeString(folder.resolve("values.yaml"), VALUES.formatted(LoopbackPorts.one(), LoopbackPorts.one()));
        try (DebianEtcd etcd = DebianEtcd.start(folder, LoopbackPorts::one);
                Kubernetes kubernetes = new Kubernetes(
                        folder.resolve("kubernetes"),
                        List.of(etcd.endpoint()),
                        "--feature-gates=PodTopologyLabelsAdmission=true")) {
            kubernetes.awaitReady();
            kubernetes.startControllerManager(
                    "statefulset,job,disruption,serviceaccount,garbagecollector", "--leader-elect=false");
            createSecret(kubernetes);
            try (Kubelet kubelet = new Kubelet(kubernetes, folder.resolve("pods"), "shop")) {
                scale(kubernetes, kubelet, 3);
                Process load = kubelet.java(
                        "load",
                        kubelet.nodeEnvironment,
                        List.of(
                                "-Duitto.node=",
                                "-Duitto.address=",
                                "-Duitto.proxy.give-up-after=120s",
                                "-Dpekko.remote.artery.canonical.hostname=127.0.0.1",
                                "-Dpekko.remote.artery.canonical.port=0",
                                DepositLoad.class.getName()));
                await(kubelet, () -> !load.isAlive() || kubelet.outputOf("load").contains("Depositing"));
                awaitVoters(kubelet, load, 3);

                scale(kubernetes, kubelet, 5);
                awaitVoters(kubelet, load, 5);
                assertEquals(5, kubelet.started.size(), "Growing restarts no pod, and runs no Job");
                assertEquals(422, kubernetes.status("PATCH", STATEFUL_SET + "/scale", "{\"spec\": {\"replicas\": 3}}"));
                assertEquals(
                        200,
                        kubernetes.status(
                                "PATCH", STATEFUL_SET + "/scale?dryRun=All", "{\"spec\": {\"replicas\": 0}}"));

                evict(kubernetes, kubelet, "shop-4");
                assertFalse(kubelet.outputOf("load").contains("retiring"));

                scale(kubernetes, kubelet, 3);
                String job = kubelet.outputOf(kubelet.started.getLast());
                System.out.println(job);
                assertTrue(job.contains("can be stopped") && !job.contains("may still have data"), job);
                awaitVoters(kubelet, load, 3);

                scale(kubernetes, kubelet, 4);
                awaitVoters(kubelet, load, 4);

                enlargeVolumes(kubernetes, kubelet);
                assertNothingIsLost(kubelet, load);
            }
        }
    }

    private void enlargeVolumes(Kubernetes kubernetes, Kubelet kubelet) throws Exception {
        int starts = kubelet.started.size();
        assertEquals(200, kubernetes.status("DELETE", STATEFUL_SET + "?propagationPolicy=Orphan", ""));
        await(kubelet, () -> kubernetes.status("GET", STATEFUL_SET, "") == 404);
        Files.writeString(folder.resolve("values.yaml"), "storage: { size: 50Gi }", StandardOpenOption.APPEND);

        scale(kubernetes, kubelet, 4);

        await(
                kubelet,
                () -> kubernetes.get(STATEFUL_SET).at("/status/updatedReplicas").asInt() == 4);
        assertEquals(starts + 1, kubelet.started.size(), "Only the Job has started");
        assertTrue(kubelet.outputOf(kubelet.started.get(starts)).contains("No node from shop-4 on is deployed."));
    }

    private void createSecret(Kubernetes kubernetes) throws Exception {
        Path tls = folder.resolve("tls");
        assertEquals(
                0,
                start("../config/make-certificates", "--operator", tls.toString(), "node")
                        .waitFor(),
                output());
        Base64.Encoder base64 = Base64.getEncoder();
        assertEquals(201, kubernetes.status("POST", Kubelet.NAMESPACE + "/secrets", """
                {"metadata": {"name": "shop-tls"}, "data": {"node.p12": "%s", "trust.p12": "%s"}, "stringData": {"password": "%s"}}
                """.formatted(
                        base64.encodeToString(Files.readAllBytes(tls.resolve("node.p12"))),
                        base64.encodeToString(Files.readAllBytes(tls.resolve("trust.p12"))),
                        PASSWORD)));
    }

    private static void await(Kubelet kubelet, Callable<Boolean> condition) {
        waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).until(() -> {
            kubelet.sync();
            return condition.call();
        });
    }

    private void scale(Kubernetes kubernetes, Kubelet kubelet, int count) throws IOException {
        Process helm = start(
                "helm",
                "upgrade",
                "--install",
                "shop",
                CHART,
                "-f",
                folder.resolve("values.yaml").toString(),
                "--set",
                "replicas=" + count);
        try {
            await(kubelet, () -> !helm.isAlive());
        } finally {
            helm.destroyForcibly();
        }
        assertEquals(0, helm.exitValue(), output());
        awaitPods(kubernetes, kubelet, count);
    }

    private static void awaitPods(Kubernetes kubernetes, Kubelet kubelet, int count) {
        await(kubelet, () -> {
            List<String> phases = new ArrayList<>();
            kubernetes
                    .get(Kubelet.NAMESPACE + "/pods?labelSelector=app%3Dshop")
                    .path("items")
                    .forEach(pod -> phases.add(pod.at("/status/phase").asText()));
            return phases.size() == count && phases.stream().allMatch("Running"::equals);
        });
    }

    private static void evict(Kubernetes kubernetes, Kubelet kubelet, String pod) {
        int starts = kubelet.started.size();
        String eviction =
                "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"" + pod + "\"}}";
        await(
                kubelet,
                () -> kubernetes.status("POST", Kubelet.NAMESPACE + "/pods/" + pod + "/eviction", eviction) == 201);
        await(kubelet, () -> kubelet.started.size() > starts);
        awaitPods(kubernetes, kubelet, 5);
    }

    /** Waits until the cluster has exactly {@code count} nodes, each in the zone of its machine and with a replica. */
    private static void awaitVoters(Kubelet kubelet, Process load, int count) throws IOException {
        String expected = IntStream.range(0, count)
                .mapToObj(i -> "shop-" + i + " z" + i % 3 + " votes")
                .collect(Collectors.joining(", ", "Nodes: ", "\n"));
        int seen = kubelet.outputOf("load").length();
        await(kubelet, () -> !load.isAlive() || kubelet.outputOf("load").indexOf(expected, seen) >= 0);
        assertTrue(load.isAlive(), kubelet.outputOf("load"));
    }

    private static void assertNothingIsLost(Kubelet kubelet, Process load) throws Exception {
        load.getOutputStream().write('\n');
        load.getOutputStream().flush();
        assertEquals(0, load.waitFor(), kubelet.outputOf("load"));
        Matcher totals = Pattern.compile("Deposited (\\d+), found (\\d+).*").matcher(kubelet.outputOf("load"));
        assertTrue(totals.find());
        System.out.println(totals.group());
        assertEquals(totals.group(1), totals.group(2));
    }
}
