package org.uitto.samples.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of Kubernetes' API that Helm needs to look up pods and StatefulSets. */
final class FakeApiServer implements AutoCloseable {
    private final Map<String, String> documents = new ConcurrentHashMap<>(Map.of(
            "/version", "{'major': '1', 'minor': '34', 'gitVersion': 'v1.34.0'}",
            "/api", "{'versions': ['v1']}",
            "/apis", "{'groups': [%s, %s]}".formatted(group("apps"), group("policy")),
            "/api/v1", resources("v1", "Pod", "ConfigMap", "Service"),
            "/apis/apps/v1", resources("apps/v1", "StatefulSet"),
            "/apis/policy/v1", resources("policy/v1", "PodDisruptionBudget")));
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    FakeApiServer() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                String document = documents.get(exchange.getRequestURI().getPath());
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(document == null ? 404 : 200, 0);
                if (document != null) {
                    exchange.getResponseBody().write(document.replace('\'', '"').getBytes(UTF_8));
                }
            }
        });
        server.start();
    }

    private static String group(String name) {
        return "{'name': '%1$s', 'versions': [{'groupVersion': '%1$s/v1', 'version': 'v1'}]}".formatted(name);
    }

    private static String resources(String version, String... kinds) {
        return Stream.of(kinds)
                .map(kind -> "{'kind': '%s', 'name': '%ss', 'namespaced': true}"
                        .formatted(kind, kind.toLowerCase(Locale.ROOT)))
                .collect(Collectors.joining(", ", "{'groupVersion': '" + version + "', 'resources': [", "]}"));
    }

    void addPod(String name, String volume) {
        documents.put(
                "/api/v1/namespaces/default/pods/" + name,
                "{'apiVersion': 'v1', 'kind': 'Pod', 'metadata': {'name': '%s'}, 'spec': {'volumes': [{'name': '%s'}]}}"
                        .formatted(name, volume));
    }

    /** @param chart the annotation that names the chart; empty for none */
    void setStatefulSet(String name, String release, String chart) {
        String path = "/apis/apps/v1/namespaces/default/statefulsets";
        String set = """
                {'apiVersion': 'apps/v1', 'kind': 'StatefulSet',
                 'metadata': {'name': '%s', 'annotations': {'meta.helm.sh/release-name': '%s'%s}}}
                """.formatted(name, release, chart.isEmpty() ? "" : ", 'uitto.org/chart': '" + chart + "'");
        documents.put(path + "/" + name, set);
        documents.put(path, "{'apiVersion': 'apps/v1', 'kind': 'StatefulSetList', 'items': [" + set + "]}");
    }

    Path writeConfig(Path folder) throws IOException {
        return Files.writeString(
                folder.resolve("kubeconfig"), """
                clusters: [{ name: fake, cluster: { server: "http://127.0.0.1:%d" } }]
                contexts: [{ name: fake, context: { cluster: fake, namespace: default } }]
                current-context: fake
                """.formatted(server.getAddress().getPort()));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
