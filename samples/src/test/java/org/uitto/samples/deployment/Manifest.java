package org.uitto.samples.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.uitto.samples.Certificates;
import org.uitto.settings.NodeConfig;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** The resources in {@code config/kubernetes.yaml}, by kind. */
final class Manifest {
    static final Path FILE = Path.of("../config/kubernetes.yaml");

    private final Map<String, JsonNode> kinds = new TreeMap<>();

    private Manifest(String text) {
        LoaderOptions strict = new LoaderOptions();
        strict.setAllowDuplicateKeys(false);
        for (Object document : new Yaml(strict).loadAll(text)) {
            JsonNode node = new ObjectMapper().valueToTree(document);
            String kind = node.path("kind").asText();
            if (kinds.put(kind, node) != null) {
                throw new AssertionError(FILE + " has two resources of kind " + kind);
            }
        }
    }

    static Manifest read() {
        try {
            return new Manifest(Files.readString(FILE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the only resource of {@code kind}. */
    JsonNode resource(String kind) {
        JsonNode node = kinds.get(kind);
        if (node == null) {
            throw new AssertionError(FILE + " has no " + kind + " but " + kinds.keySet());
        }
        return node;
    }

    /** Returns the only container of a pod. */
    JsonNode container() {
        JsonNode containers = resource("StatefulSet").at("/spec/template/spec/containers");
        if (containers.size() != 1) {
            throw new AssertionError(FILE + " has " + containers.size() + " containers in a pod");
        }
        return containers.get(0);
    }

    /** Returns the contents of the ConfigMap's files, by name. */
    Map<String, String> settings() {
        Map<String, String> files = new TreeMap<>();
        resource("ConfigMap")
                .path("data")
                .properties()
                .forEach(file -> files.put(file.getKey(), file.getValue().asText()));
        return files;
    }

    /** Returns the settings of the node in {@code pod}, with the samples' defaults as fallback. */
    Config settingsOf(String pod) {
        return NodeConfig.complete(ConfigFactory.parseString(settings().getOrDefault("node.conf", ""))
                .withFallback(
                        ConfigFactory.parseMap(Map.of("POD_NAME", pod, "UITTO_TLS_PASSWORD", Certificates.PASSWORD)))
                .withFallback(ConfigFactory.load())
                .resolve());
    }
}
