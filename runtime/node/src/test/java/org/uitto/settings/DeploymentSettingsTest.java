package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeploymentSettingsTest {
    private static final String DEPLOYMENT = """
            uitto {
              cluster = shop, node = shop-1, address = "127.0.0.11:7351", data-directory = "/volume"
              members = null
              members { shop-1 = "127.0.0.11:7351" }
            }
            """;

    @TempDir
    private Path folder = Path.of("");

    private Config deploy(String image, String settings) throws IOException {
        String file = Files.writeString(folder.resolve("deployment.conf"), DEPLOYMENT + settings)
                .toString();
        Config own = ConfigFactory.parseString(image).withFallback(ConfigFactory.parseResources("uitto.conf"));
        Config deployed = NodeConfig.complete(ConfigFactory.load(own), file);
        assertEquals(deployed, NodeConfig.complete(deployed, file));
        return deployed;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto.data-directory = own",
                "uitto { cluster = tickets, node = a, members.a = \"127.0.0.1:1\", data-directory = own }",
                "uitto { journal.directory = j, snapshot-store.directory = s, store.directory = d }",
                "uitto { node = a, data-directory = own }, pekko.remote.artery.canonical { hostname = localhost, port = 1 }"
            })
    void theImageChangesNeitherTheIdentityNorTheFolders(String image) throws IOException {
        Config node = deploy(image + ", uitto.entities.groups = 7", "");

        assertEquals("shop", node.getString("uitto.cluster"));
        assertEquals("shop-1", node.getString("uitto.node"));
        assertEquals(Map.of("shop-1", "127.0.0.11:7351"), node.getAnyRef("uitto.members"));
        assertEquals(Map.of("hostname", "127.0.0.11", "port", 7351), node.getAnyRef("pekko.remote.artery.canonical"));
        assertEquals("/volume/journal", node.getString("uitto.journal.directory"));
        assertEquals("/volume/snapshots", node.getString("uitto.snapshot-store.directory"));
        assertEquals("auto", node.getString("uitto.store.directory"));
        assertEquals(7, node.getInt("uitto.entities.groups"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "uitto.journal.directory",
                "uitto.snapshot-store.directory",
                "uitto.store.directory",
                "uitto.backup.location",
                "uitto.log.journal"
            })
    void leavesNoDataBehind(String path) throws IOException {
        String setting = path + " = " + ConfigUtil.quoteString(folder.toString());
        String image = setting + ", uitto.data-directory = own";

        String error = String.valueOf(assertThrows(ConfigurationException.class, () -> deploy(image, ""))
                .getMessage());

        assertTrue(error.startsWith(path) && error.contains("repeat this setting"), error);
        assertEquals(folder.toString(), deploy(image, setting).getString(path));
    }

    @Test
    void theImageMayNameABucketForBackups() throws IOException {
        String image = "uitto { data-directory = own, backup.location = \"s3://bucket/shop\" }";

        assertEquals("s3://bucket/shop", deploy(image, "").getString("uitto.backup.location"));
    }

    @Test
    void acceptsABackupDirectoryThatTheApplicationIncludesFromTheDeployment() throws IOException {
        Path file =
                Files.writeString(folder.resolve("deployment.conf"), DEPLOYMENT + "uitto.backup.location = /backups");
        Path node = Files.writeString(folder.resolve("node.conf"), "include required(\"deployment.conf\")");

        Config deployed =
                NodeConfig.complete(ConfigFactory.load(ConfigFactory.parseFile(node.toFile())), file.toString());

        assertEquals("/backups", deployed.getString("uitto.backup.location"));
    }

    @Test
    void aClientInTheSameContainerStaysAClient() throws IOException {
        assertEquals("", deploy("uitto.contact-points = \"127.0.0.1:1\"", "").getString("uitto.node"));
    }
}
