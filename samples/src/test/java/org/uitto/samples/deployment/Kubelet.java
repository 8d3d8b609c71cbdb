package org.uitto.samples.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.samples.Main;
import org.uitto.samples.etcd.Kubernetes;

/**
 * Stands in for the scheduler and the kubelets: runs each pod's container as a process of the samples' main class, with the pod's arguments,
 * variables and volumes. Pod i of a StatefulSet has the loopback address 127.0.0.(10 + i), and is in zone i mod 3. Not thread-safe.
 */
final class Kubelet implements AutoCloseable {
    static final String NAMESPACE = "/api/v1/namespaces/default";
    private static final int MACHINES = 5;

    private final Kubernetes kubernetes;
    private final Path folder;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, Process> processesByUid = new HashMap<>();

    /** The names of the pods, in the order in which they were started. */
    final List<String> started = new ArrayList<>();

    /** The variables of the latest pod of a StatefulSet. */
    Map<String, String> nodeEnvironment = Map.of();

    Kubelet(Kubernetes kubernetes, Path folder, String statefulSet) throws IOException, InterruptedException {
        this.kubernetes = kubernetes;
        this.folder = Files.createDirectories(folder);
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int i = 0; i < MACHINES; i++) {
            hosts.add(addressOf(i) + " " + statefulSet + "-" + i + "." + statefulSet + ".default.svc");
            assertEquals(201, kubernetes.status("POST", "/api/v1/nodes", """
                    {"metadata": {"name": "machine-%d", "labels": {"topology.kubernetes.io/zone": "z%d"}}}
                    """.formatted(i, i % 3)));
        }
        Files.write(folder.resolve("hosts"), hosts);
    }

    private static String addressOf(int ordinal) {
        return "127.0.0." + (10 + ordinal);
    }

    /** Starts and stops processes as the pods require, and reports their status. */
    void sync() throws IOException, InterruptedException {
        for (JsonNode pod : kubernetes.get(NAMESPACE + "/pods").path("items")) {
            String name = pod.at("/metadata/name").asText();
            String path = NAMESPACE + "/pods/" + name;
            int ordinal =
                    pod.at("/metadata/labels/apps.kubernetes.io~1pod-index").asInt(-1);
            Process process = processesByUid.get(pod.at("/metadata/uid").asText());
            if (pod.at("/spec/nodeName").isMissingNode()) {
                kubernetes.status("POST", path + "/binding", """
                        {"metadata": {"name": "%s"}, "target": {"kind": "Node", "name": "machine-%d"}}
                        """.formatted(name, Math.max(0, ordinal)));
            } else if (pod.path("metadata").has("deletionTimestamp")) {
                if (process != null && process.isAlive()) {
                    process.toHandle().destroy(); // Process.destroy() would also close standard input.
                } else {
                    kubernetes.status("DELETE", path + "?gracePeriodSeconds=0", "");
                }
            } else if (process == null) {
                processesByUid.put(pod.at("/metadata/uid").asText(), start(pod, ordinal >= 0));
                started.add(name);
            } else if (!process.isAlive()) {
                assertEquals(0, process.exitValue(), name + " has failed: " + outputOf(name));
                kubernetes.status("PATCH", path + "/status", "{\"status\": {\"phase\": \"Succeeded\"}}");
            } else if (ordinal >= 0 && !pod.at("/status/phase").asText().equals("Running") && isReady(pod, ordinal)) {
                kubernetes.status("PATCH", path + "/status", """
                        {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
                        """);
            }
        }
    }

    private boolean isReady(JsonNode pod, int ordinal) throws InterruptedException {
        JsonNode container = pod.at("/spec/containers/0");
        URI probe = URI.create("http://" + addressOf(ordinal) + ":" + container.at("/ports/1/containerPort")
                + container.at("/readinessProbe/httpGet/path").asText());
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(probe).timeout(Duration.ofSeconds(3)).build();
            return http.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private Process start(JsonNode pod, boolean isNode) throws IOException, InterruptedException {
        String name = pod.at("/metadata/name").asText();
        JsonNode container = pod.at("/spec/containers/0");
        Map<String, String> mounts = new HashMap<>();
        container
                .path("volumeMounts")
                .forEach(mount -> mounts.put(
                        mount.path("name").asText(), mount.path("mountPath").asText()));
        Pattern mounted = Pattern.compile("(?<![\\w/])(" + String.join("|", mounts.values()) + ")\\b");
        UnaryOperator<String> mapped = text -> mounted.matcher(text)
                .replaceAll(Matcher.quoteReplacement(folder.resolve(name).toString()) + "$1");
        for (JsonNode volume : pod.at("/spec/volumes")) {
            Path target = Files.createDirectories(
                    Path.of(mapped.apply(mounts.getOrDefault(volume.path("name").asText(), ""))));
            for (Map.Entry<String, JsonNode> file :
                    dataOf("configmaps", volume.at("/configMap/name")).properties()) {
                Files.writeString(
                        target.resolve(file.getKey()),
                        mapped.apply(file.getValue().asText()));
            }
            for (Map.Entry<String, JsonNode> file :
                    dataOf("secrets", volume.at("/secret/secretName")).properties()) {
                Files.write(target.resolve(file.getKey()), decoded(file.getValue()));
            }
        }
        Map<String, String> environment = new LinkedHashMap<>();
        for (JsonNode variable : container.path("env")) {
            environment.put(
                    variable.path("name").asText(),
                    mapped.apply(valueOf(variable, pod).replace("$(POD_NAME)", name)));
        }
        if (isNode) {
            nodeEnvironment = environment;
        }
        List<String> arguments = new ArrayList<>(List.of(
                isNode ? Main.class.getName() : container.at("/command/3").asText()));
        container.path("args").forEach(argument -> arguments.add(mapped.apply(argument.asText())));
        return java(name, environment, arguments);
    }

    private JsonNode dataOf(String kind, JsonNode name) throws IOException, InterruptedException {
        return name.isMissingNode()
                ? name
                : kubernetes.get(NAMESPACE + "/" + kind + "/" + name.asText()).path("data");
    }

    private static byte[] decoded(JsonNode secret) {
        return Base64.getDecoder().decode(secret.asText());
    }

    private String valueOf(JsonNode variable, JsonNode pod) throws IOException, InterruptedException {
        JsonNode secret = variable.at("/valueFrom/secretKeyRef");
        String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
        if (!secret.isMissingNode()) {
            return new String(
                    decoded(dataOf("secrets", secret.path("name"))
                            .path(secret.path("key").asText())),
                    StandardCharsets.UTF_8);
        } else if (field.startsWith("metadata.labels")) {
            return pod.at("/metadata/labels").path(field.split("'", -1)[1]).asText();
        }
        return field.isEmpty()
                ? variable.path("value").asText()
                : pod.at("/" + field.replace('.', '/')).asText();
    }

    /** Starts a process that resolves the names of the pods, and that {@link #close} ends. */
    Process java(String name, Map<String, String> environment, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx400m",
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-cp",
                LocalCluster.OWN_CLASS_PATH));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".out").toFile()));
        builder.environment().putAll(environment);
        Process process = builder.start();
        processesByUid.put(name + "/" + process.pid(), process);
        return process;
    }

    String outputOf(String name) throws IOException {
        return Files.readString(folder.resolve(name + ".out"));
    }

    @Override
    public void close() {
        processesByUid
                .values()
                .forEach(process -> process.destroyForcibly().onExit().join());
    }
}
