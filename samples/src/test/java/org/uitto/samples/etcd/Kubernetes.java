package org.uitto.samples.etcd;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.uitto.internal.testing.ClientCertificates;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.tools.server.LoopbackPorts;

/** The real kube-apiserver on loopback, optionally with kube-controller-manager, and an administrator's client. */
public final class Kubernetes implements AutoCloseable {
    static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    public static final String MISSING =
            "Needs kube-apiserver and kube-controller-manager on the PATH, for example from conda-forge's kubernetes-server";
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private final Path folder;
    private final int port = LoopbackPorts.one();
    private final String token = UUID.randomUUID().toString();
    private final List<Process> processes = new ArrayList<>();
    private final HttpClient http;

    public static boolean isInstalled() {
        return DebianEtcd.has("kube-apiserver") && DebianEtcd.has("kube-controller-manager");
    }

    /** Starts kube-apiserver with further {@code options}, without waiting for it. */
    public Kubernetes(Path folder, List<String> etcd, String... options)
            throws IOException, InterruptedException, GeneralSecurityException {
        this.folder = Files.createDirectories(folder);
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(ClientCertificates.make(folder).withoutCertificate())
                .build();
        Files.writeString(folder.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
        launch(
                options,
                "kube-apiserver",
                "--etcd-servers=" + String.join(",", etcd),
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=server.crt",
                "--tls-private-key-file=server.key",
                "--token-auth-file=tokens.csv",
                "--authorization-mode=RBAC",
                "--service-cluster-ip-range=192.0.2.0/24",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=client.crt",
                "--service-account-signing-key-file=client.key");
    }

    private void launch(String[] options, String... command) throws IOException {
        processes.add(new ProcessBuilder(
                        Stream.of(command, options).flatMap(Stream::of).toList())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(command[0] + ".log").toFile())
                .start());
    }

    /** Waits until kube-apiserver is ready and has created the default namespace. */
    public void awaitReady() throws IOException, InterruptedException {
        try {
            waitAtMost(START_TIMEOUT)
                    .pollInterval(Duration.ofMillis(250))
                    .failFast(() -> !processes.getFirst().isAlive())
                    .until(() -> status("GET", "/readyz", "") == 200
                            && status("GET", "/api/v1/namespaces/default", "") == 200);
        } catch (ConditionTimeoutException | TerminalFailureException e) {
            throw new IOException(
                    "kube-apiserver is not ready: " + Files.readString(folder.resolve("kube-apiserver.log")), e);
        }
    }

    /** Starts the comma-separated {@code controllers}. By default, they exit if they lose their leader election. */
    public void startControllerManager(String controllers, String... options) throws IOException {
        Files.writeString(folder.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: ca.crt}}]
                users: [{name: admin, user: {token: "%s"}}]
                contexts: [{name: test, context: {cluster: test, user: admin}}]
                """.formatted(port, token));
        launch(
                options,
                "kube-controller-manager",
                "--kubeconfig=kubeconfig",
                "--secure-port=0",
                "--controllers=" + controllers);
    }

    boolean allAreRunning() {
        return processes.stream().allMatch(Process::isAlive);
    }

    /** Creates a ConfigMap with 100 bytes of data, and returns whether that was acknowledged. */
    boolean createConfigMap(String name) throws InterruptedException {
        String body = "{\"metadata\":{\"name\":\"" + name + "\"},\"data\":{\"text\":\"" + "x".repeat(100) + "\"}}";
        return status("POST", CONFIG_MAPS, body) == 201;
    }

    /** Sends a request and returns the HTTP status; 0 if the connection fails. */
    public int status(String method, String path, String body) throws InterruptedException {
        try {
            return http.send(request(method, path, body), BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException _) {
            return 0;
        }
    }

    public JsonNode get(String path) throws IOException, InterruptedException {
        try (Stream<String> lines = lines(path)) {
            return JSON.readTree(String.join("\n", lines.toList()));
        }
    }

    /** Returns the lines of a response as they arrive. */
    Stream<String> lines(String path) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = http.send(request("GET", path, ""), BodyHandlers.ofLines());
        if (response.statusCode() != 200) {
            throw new IOException(
                    path + ": " + response.statusCode() + " " + response.body().toList());
        }
        return response.body();
    }

    private HttpRequest request(String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .build();
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
