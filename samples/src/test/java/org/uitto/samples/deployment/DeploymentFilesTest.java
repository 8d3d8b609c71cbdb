package org.uitto.samples.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.access.Connections;
import org.uitto.log.NodeId;
import org.uitto.samples.Certificates;
import org.uitto.settings.SettingsReview;
import org.uitto.tools.commandline.ActorSystems;

/**
 * The systemd unit, the Containerfile and the Kubernetes manifest are consistent with each other, with the settings and
 * with the build.
 */
class DeploymentFilesTest {
    private static final Path SERVICE = Path.of("../config/uitto.service");

    /** Binds to a free loopback port. */
    private static final Config ANY_PORT =
            ConfigFactory.parseString("pekko.remote.artery.bind { hostname = \"127.0.0.1\", port = 0 }");

    private final Manifest manifest = Manifest.read();
    private final Containerfile image = Containerfile.read();
    private final JsonNode pods = manifest.resource("StatefulSet").path("spec");

    private List<String> names() {
        String set = manifest.resource("StatefulSet").at("/metadata/name").asText();
        return IntStream.range(0, pods.path("replicas").asInt())
                .mapToObj(number -> set + "-" + number)
                .toList();
    }

    private static String contact(Config settings, String side) {
        Config address = settings.getConfig("pekko.remote.artery." + side);
        return address.getString("hostname") + ":" + address.getInt("port");
    }

    private int portOf(String name) {
        for (JsonNode port : manifest.container().path("ports")) {
            if (port.path("name").asText().equals(name)) {
                return port.path("containerPort").asInt();
            }
        }
        throw new AssertionError("no port " + name);
    }

    private String mountPathOf(String volume) {
        for (JsonNode mount : manifest.container().path("volumeMounts")) {
            if (mount.path("name").asText().equals(volume)) {
                return mount.path("mountPath").asText();
            }
        }
        throw new AssertionError("the volume " + volume + " is not mounted");
    }

    @Test
    void eachPodIsAMemberUnderTheNameThatKubernetesGivesIt() {
        JsonNode service = manifest.resource("Service");
        String domain = "." + service.at("/metadata/name").asText();
        assertEquals(
                service.at("/metadata/name").asText(), pods.path("serviceName").asText());
        assertEquals("None", service.at("/spec/clusterIP").asText(), "pods get DNS names only from a headless service");
        assertTrue(
                service.at("/spec/publishNotReadyAddresses").asBoolean(),
                "a pod cannot become ready before it finds the others");

        for (String pod : names()) {
            Config settings = manifest.settingsOf(pod);
            String contact = settings.getString("uitto.members." + ConfigUtil.joinPath(pod));
            assertEquals(pod + domain + ":" + portOf("uitto"), contact);
            assertEquals(contact, contact(settings, "canonical"));
            assertTrue(Connections.of(settings).authenticated());
            assertEquals("0.0.0.0:" + portOf("uitto"), contact(settings, "bind"));
            assertEquals(
                    pod + domain + ":" + portOf("web"),
                    settings.getString("uitto-web.addresses." + ConfigUtil.joinPath(pod)));
        }
        assertEquals(
                new TreeSet<>(names()),
                manifest.settingsOf("uitto-0").getObject("uitto.members").keySet());
    }

    @Tag("thorough")
    @Test
    void aNodeAcceptsThePodsSettings(@TempDir Path data, @TempDir Path keys) throws IOException, InterruptedException {
        Config settings = manifest.settingsOf("uitto-1");
        assertEquals(List.of(), SettingsReview.of(settings, ConfigFactory.defaultReference()));

        Config here = ANY_PORT.withValue("uitto.data-directory", ConfigValueFactory.fromAnyRef(data.toString()));
        Certificates.create(keys, "node");
        for (String store : List.of("key-store", "trust-store")) {
            String path = "pekko.remote.artery.ssl.config-ssl-engine." + store;
            here = here.withValue(
                    path,
                    ConfigValueFactory.fromAnyRef(
                            settings.getString(path).replace(mountPathOf("tls"), keys.toString())));
        }
        ActorSystem<Void> system = ActorSystems.start(here.withFallback(settings), Behaviors.empty());
        try {
            assertEquals(Optional.of(new NodeId("uitto-1")), Raft.get(system).node());
        } finally {
            ActorSystems.stop(system);
        }
    }

    @Test
    void everySelectorFindsThePods() {
        JsonNode labels = pods.at("/template/metadata/labels");
        assertEquals(labels, pods.at("/selector/matchLabels"));
        assertEquals(labels, manifest.resource("Service").at("/spec/selector"));
        assertEquals(labels, manifest.resource("PodDisruptionBudget").at("/spec/selector/matchLabels"));
        assertEquals(
                labels,
                pods.at("/template/spec/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0"
                        + "/labelSelector/matchLabels"));
    }

    @Test
    void aMajorityRemainsWhileMachinesAreDrained() {
        int lost = manifest.resource("PodDisruptionBudget")
                .at("/spec/maxUnavailable")
                .asInt();

        assertTrue(lost >= 1 && 2 * (names().size() - lost) > names().size());
    }

    @Test
    void aPodDefinesTheVariablesThatItsSettingsUse() {
        Set<String> given = new TreeSet<>();
        manifest.container()
                .path("env")
                .forEach(variable -> given.add(variable.path("name").asText()));

        assertEquals(
                given,
                Pattern.compile("\\$\\{(\\w+)}")
                        .matcher(String.join("\n", manifest.settings().values()))
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void probesUseTheNodesHealthEndpoints() {
        JsonNode container = manifest.container();
        assertEquals("/ready", container.at("/readinessProbe/httpGet/path").asText());
        for (String probe : List.of("startupProbe", "livenessProbe")) {
            assertEquals("/live", container.path(probe).at("/httpGet/path").asText());
        }
        for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
            assertEquals("web", container.path(probe).at("/httpGet/port").asText());
        }
    }

    @Test
    void dataAndSettingsAreOnTheMountedVolumes() {
        Config settings = manifest.settingsOf("uitto-0");
        String data =
                mountPathOf(pods.at("/volumeClaimTemplates/0/metadata/name").asText());
        assertEquals(image.single("VOLUME"), data);
        for (String folder : List.of("uitto.journal.directory", "uitto.snapshot-store.directory")) {
            assertTrue(settings.getString(folder).startsWith(data + "/"), folder);
        }

        List<String> command = image.command();
        Path file = Path.of(command.get(command.indexOf("--config") + 1));
        assertEquals(String.valueOf(file.getParent()), mountPathOf("settings"));
        assertTrue(manifest.settings().containsKey(String.valueOf(file.getFileName())));
    }

    @Test
    void stopTimeoutsLeaveTimeForALeadershipTransfer() throws IOException {
        Duration transferTimeout = ConfigFactory.load().getDuration("pekko.coordinated-shutdown.default-phase-timeout");
        Duration rest = transferTimeout; // The time to close ports and stop actors.

        for (int seconds : List.of(
                pods.at("/template/spec/terminationGracePeriodSeconds").asInt(),
                Integer.parseInt(inService("TimeoutStopSec")))) {
            assertTrue(Duration.ofSeconds(seconds).compareTo(transferTimeout.plus(rest)) > 0, () -> seconds + " s");
        }
    }

    private static String inService(String name) throws IOException {
        Matcher line = Pattern.compile("(?m)^" + name + "=(.*)$").matcher(Files.readString(SERVICE));
        assertTrue(line.find(), name);
        return line.group(1);
    }

    @Test
    void theImageHasTheJarThatIsBuilt() throws IOException {
        Matcher name = Pattern.compile("<finalName>(.*)</finalName>").matcher(Files.readString(Path.of("pom.xml")));
        assertTrue(name.find());
        List<String> copied = List.of(image.single("COPY").split(" ", -1));
        String directory = copied.getLast();
        List<String> command = image.command();

        assertEquals(
                List.of(
                        "samples/target/" + name.group(1) + ".jar",
                        "config/uitto-java",
                        "config/small-machine.options"),
                copied.subList(0, copied.size() - 1));
        assertEquals(directory + "uitto-java", command.getFirst());
        assertEquals(directory + name.group(1) + ".jar", command.get(command.indexOf("-jar") + 1));
        assertEquals(
                portOf("uitto") + " " + portOf("web"), image.single("EXPOSE"), "the ports are those of the manifest");
    }

    /** As a result {@link PodsTest}, which runs the image's command, covers the service too. */
    @Test
    void theServiceRunsWhatTheImageRuns() throws IOException {
        List<String> service = List.of(inService("ExecStart").split(" ", -1));
        List<String> command = image.command();

        assertEquals(command.getFirst(), service.getFirst());
        assertEquals(command.subList(command.indexOf("-jar"), command.size()), service.subList(1, service.size()));
    }

    /** A refused start may have a temporary cause, such as a full disk. */
    @Test
    void theServiceAlwaysRestartsTheNode() throws IOException {
        assertEquals("always", inService("Restart"));
        assertFalse(Files.readString(SERVICE).contains("RestartPreventExitStatus"));
    }

    @Test
    void systemdAcceptsTheUnitFile(@TempDir Path folder) throws IOException, InterruptedException {
        Path launcher = Path.of("../config/uitto-java").toRealPath();
        Path unit = Files.writeString(
                folder.resolve("uitto.service"),
                Files.readString(SERVICE).replace("/opt/uitto/uitto-java", "\"" + launcher + "\""));
        Process verify;
        try {
            verify = new ProcessBuilder("systemd-analyze", "verify", "--man=no", unit.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            Assumptions.abort("systemd is not installed: " + e.getMessage());
            return;
        }
        String output = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        verify.waitFor();

        // It may also warn about other units on this machine.
        assertEquals(
                List.of(), output.lines().filter(line -> line.contains("uitto")).toList());
    }

    @Test
    void theImageCachesFailedLookUpsBriefly() throws IOException {
        assertTrue(Files.readAllLines(Path.of("../config/Containerfile"))
                .contains(
                        "RUN echo networkaddress.cache.negative.ttl=1 >> \"$JAVA_HOME/conf/security/java.security\""));
    }
}
