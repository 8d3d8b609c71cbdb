package org.uitto.samples.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.log.NodeId;
import org.uitto.samples.docs.Block;
import org.uitto.tools.operations.NodesCommand;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** Renders {@code config/helm} with {@code helm template}, as Argo CD does. */
@Tag("thorough")
@Tag("acceptance")
class ChartTemplateTest {
    private static final String NODE = "/StatefulSet shop/spec/template";
    private static final String JOB = "/Job shop-retire/spec/template";

    @TempDir
    private Path folder = Path.of("");

    private String chart = "../config/helm";

    private final List<String> options = new ArrayList<>();

    @BeforeEach
    void useTls() throws IOException {
        options.addAll(List.of(
                "-f",
                Files.writeString(folder.resolve("tls.yaml"), "tlsSecret: tls").toString()));
    }

    private Process helm(String values) throws Exception {
        assumeTrue(DebianEtcd.has("helm"), "Needs helm on the PATH");
        Path file = Files.writeString(folder.resolve("values.yaml"), values);
        List<String> command = new ArrayList<>(List.of("helm", "template", "shop", chart));
        command.addAll(options);
        command.addAll(List.of("-f", file.toString()));
        return new ProcessBuilder(command).start();
    }

    /** Returns the objects by kind and name. */
    private JsonNode render(String values) throws Exception {
        Process helm = helm(values);
        ObjectMapper json = new ObjectMapper();
        ObjectNode objects = json.createObjectNode();
        for (Object document : new Yaml().loadAll(helm.getInputStream())) {
            JsonNode object = json.valueToTree(document);
            objects.set(
                    object.path("kind").asText() + " "
                            + object.at("/metadata/name").asText(),
                    object);
        }
        assertEquals(0, helm.waitFor(), new String(helm.getErrorStream().readAllBytes(), UTF_8));
        return objects;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 3                                                | Set image
            image: x, replicas: 2                                      | each group needs 3 nodes
            image: x, tlsSecret: ""                                    | set trustedNetwork=true
            image: x, replica: 5                                       | replica
            image: x, replicas: 5, replicationFactor: 4                | replicationFactor
            image: x, backup: { location: bucket/shop }                | backup.location would be a directory on the pod
            image: x, backup: { location: /backups/shop }              | backup.claim
            image: x, backup: { claim: c, location: /backups/../data } | backup.location
            image: x, backup: { claim: c, restoreFrom: /backups2 }     | backup.restoreFrom
            image: x, env: [{ name: POD_NAME, value: a }]              | env sets POD_NAME
            image: x, podLabels: { app: other }                        | podLabels sets app
            image: x, fullnameOverride: My_Shop                        | fullnameOverride
            """)
    void refusesValuesThatCannotWork(String values, String expected) throws Exception {
        Process helm = helm("{ " + values + " }");

        String error = new String(helm.getErrorStream().readAllBytes(), UTF_8);

        assertNotEquals(0, helm.waitFor());
        assertTrue(error.contains(expected), error);
    }

    @Test
    void passesTheUsualValuesToThePods() throws Exception {
        JsonNode all =
                render(Block.with("docs/operate/kubernetes.md", "readyPath").text() + """

                nodeSelector: { disk: ssd }
                tolerations: [{ key: dedicated }]
                podAnnotations: { team: shop }
                env: [{ name: PROFILE, value: production }]
                backup: { claim: shared, location: /backups, restoreFrom: "s3://bucket/shop" }
                """);

        for (String pod : List.of(NODE, JOB)) {
            assertEquals("ssd", all.at(pod + "/spec/nodeSelector/disk").asText());
            assertEquals("dedicated", all.at(pod + "/spec/tolerations/0/key").asText());
            assertEquals(
                    "production", all.at(pod + "/spec/containers/0/env/2/value").asText());
        }
        assertEquals("shop", all.at(NODE + "/metadata/annotations/team").asText());
        assertTrue(all.at("/ConfigMap shop/data/deployment.conf").asText().contains("backup.location = \"/backups\""));
    }

    @Test
    void bothPodsMeetTheRestrictedStandardAndGetTheirLabelsAndPriority() throws Exception {
        JsonNode all = render(Block.with("docs/operate/kubernetes.md", "runAsNonRoot")
                        .text() + "\nimage: x\npodLabels: { team: shop }\npriorityClassName: high\n");

        for (String pod : List.of(NODE, JOB)) {
            assertEquals("shop", all.at(pod + "/metadata/labels/team").asText());
            JsonNode spec = all.at(pod + "/spec");
            assertEquals("high", spec.at("/priorityClassName").asText());
            assertEquals("false", spec.at("/enableServiceLinks").asText());
            assertEquals("true", spec.at("/securityContext/runAsNonRoot").asText());
            assertEquals(
                    "RuntimeDefault",
                    spec.at("/securityContext/seccompProfile/type").asText());
            assertEquals(
                    "{\"allowPrivilegeEscalation\":false,\"capabilities\":{\"drop\":[\"ALL\"]}}",
                    spec.at("/containers/0/securityContext").toString());
        }
        assertEquals(
                "{\"app\":\"shop\"}",
                all.at("/StatefulSet shop/spec/selector/matchLabels").toString());
        assertTrue(all.at(JOB + "/metadata/labels/app").isMissingNode());
    }

    @Test
    void anOverriddenNameReplacesThatOfTheReleaseEverywhere() throws Exception {
        String all = render("{ image: x, fullnameOverride: orders }").toString();

        assertFalse(all.contains("shop"), all);
        assertTrue(all.contains("StatefulSet orders"), all);
    }

    @Test
    void aNameThatIsAKeywordOfYamlStaysText() throws Exception {
        JsonNode objects = render("{ image: x, fullnameOverride: \"null\" }");
        objects.findValues("name").forEach(name -> assertTrue(name.isTextual(), objects::toString));
    }

    @Test
    void aSecondChartOfAParentNeedsANameAndLeavesTheFirstAsItIs() throws Exception {
        Path parent = folder.resolve("parent");
        Files.createDirectories(parent.resolve("charts"));
        Files.createSymbolicLink(parent.resolve("charts/uitto"), Path.of(chart).toAbsolutePath());
        Files.writeString(parent.resolve("Chart.yaml"), """
                apiVersion: v2
                name: parent
                version: 1.0.0
                dependencies: [{ name: uitto, version: "*", alias: orders }, { name: uitto, version: "*", alias: shipping }]
                """);
        chart = parent.toString();
        options.addAll(List.of("--set", "orders.tlsSecret=tls,shipping.tlsSecret=tls"));

        JsonNode one = render("{ orders: { image: a }, shipping: { enabled: false } }");
        JsonNode two = render("{ orders: { image: a }, shipping: { image: b, fullnameOverride: shipping } }");
        Process unnamed = helm("{ orders: { image: a }, shipping: { image: b } }");

        assertEquals("a", one.at(NODE + "/spec/containers/0/image").asText());
        assertEquals(
                "parent/charts/shipping/templates",
                two.at("/StatefulSet shipping/metadata/annotations/uitto.org~1chart")
                        .asText());
        one.fieldNames().forEachRemaining(name -> assertEquals(one.get(name), two.get(name)));
        assertEquals(2 * one.size(), two.size());
        String error = new String(unnamed.getErrorStream().readAllBytes(), UTF_8);
        assertTrue(error.contains("would share the StatefulSet shop"), error);
        assertNotEquals(0, unnamed.waitFor());

        Process suffixed = helm("{ orders: { image: a }, shipping: { image: b, fullnameOverride: shop-retire } }");
        error = new String(suffixed.getErrorStream().readAllBytes(), UTF_8);
        assertTrue(error.contains("would share a ConfigMap"), error);
        assertNotEquals(0, suffixed.waitFor());
    }

    @Test
    void aTrustedNetworkNeedsNoTls() throws Exception {
        String settings = render("{ image: x, tlsSecret: '', trustedNetwork: true }")
                .at("/ConfigMap shop/data/deployment.conf")
                .asText();

        assertTrue(settings.contains("\nuitto.remoting.trusted-network = on\n"), settings);
        assertFalse(settings.contains("tls-tcp"), settings);
    }

    @ParameterizedTest
    @CsvSource({"data, tls, true", "tls, '', true", "data, '', false", "tls, tls, false", "'', tls, false"})
    void tlsIsNotSwitchedWhileAPodRuns(String volumeOfPod, String secret, boolean isRefused) throws Exception {
        try (FakeApiServer kubernetes = new FakeApiServer()) {
            if (!volumeOfPod.isEmpty()) {
                kubernetes.addPod("shop-1", volumeOfPod);
            }

            assertRefusal(
                    kubernetes,
                    "trustedNetwork: true, tlsSecret: '" + secret + "'",
                    isRefused,
                    "kubectl delete statefulset shop");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop,   shop,  uitto/templates,               orders, true",
        "orders, shop,  '',                            '',     true",
        "orders, shop,  uitto/templates,               orders, false",
        "other,  other, uitto/templates,               '',     false",
        "orders, shop,  parent/charts/other/templates, '',     false"
    })
    void anInstalledClusterIsNotRenamed(String installed, String release, String owner, String name, boolean isRefused)
            throws Exception {
        try (FakeApiServer kubernetes = new FakeApiServer()) {
            kubernetes.setStatefulSet(installed, release, owner);
            options.add("--is-upgrade");

            assertRefusal(
                    kubernetes, "fullnameOverride: '" + name + "'", isRefused, "Set fullnameOverride=" + installed);
        }
    }

    private void assertRefusal(FakeApiServer kubernetes, String values, boolean isRefused, String remedy)
            throws Exception {
        options.addAll(List.of(
                "--dry-run=server",
                "--disable-openapi-validation",
                "--kubeconfig",
                kubernetes.writeConfig(folder).toString()));

        Process helm = helm("{ image: x, guardScaling: false, " + values + " }");
        helm.getInputStream().readAllBytes();
        String error = new String(helm.getErrorStream().readAllBytes(), UTF_8);

        assertEquals(isRefused, error.contains(remedy), error);
        assertEquals(isRefused, helm.waitFor() != 0, error);
    }

    @Test
    void createsNothingIfDisabled() throws Exception {
        assertEquals("{}", render("enabled: false").toString());
    }

    @Test
    void theJobNeedsOnlyAnEarlierHook() throws Exception {
        JsonNode all = render("{ image: x, tlsSecret: tls, envFrom: [{ secretRef: { name: aws } }] }");

        assertEquals(
                "shop-retire", all.at(JOB + "/spec/volumes/0/configMap/name").asText());
        assertEquals(
                -1,
                all.at("/ConfigMap shop-retire/metadata/annotations/helm.sh~1hook-weight")
                        .asInt());
        assertEquals(all.at("/ConfigMap shop/data"), all.at("/ConfigMap shop-retire/data"));
        assertEquals(List.of("true", "true", "true", "true"), all.at(JOB).findValuesAsText("optional"));
        assertEquals(List.of(), all.at(NODE).findValuesAsText("optional"));
    }

    /** The missing configuration shows whether the command tries to contact the cluster. */
    @ParameterizedTest
    @CsvSource({"false, '', false", "true, 3, false", "true, 4, true", "true, '', true"})
    void theJobContactsTheClusterOnlyIfANodeMayBeRemoved(boolean isDeployed, String replicas, boolean contacts)
            throws Exception {
        if (isDeployed) {
            Files.writeString(folder.resolve("node.conf"), "invalid {");
        }
        if (!replicas.isEmpty()) {
            Files.writeString(folder.resolve("replicas"), replicas);
        }
        StringWriter error = new StringWriter();

        int exitCode = new CommandLine(new NodesCommand())
                .registerConverter(NodeId.class, NodeId::new)
                .setErr(new PrintWriter(error))
                .execute("retire", "--from", "shop-3", "--deployed", folder.toString(), "--config", "missing.conf");

        assertEquals(contacts, error.toString().contains("missing.conf: no such file"), error.toString());
        assertEquals(contacts, exitCode != 0);
    }
}
