package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.InvalidSettings;
import org.uitto.Raft;
import org.uitto.settings.internal.ConfigFiles;

class LineEndsTest {
    private static final String HIDDEN = "# The node.\ruitto.node = b\r";

    @TempDir
    private Path folder = Path.of("");

    private URLClassLoader loader() throws IOException {
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    }

    private static void assertNames(String file, Object problem) {
        assertTrue(
                problem.toString().contains(file + ": it has lines that end with a carriage return"),
                problem::toString);
    }

    @Test
    void anEmbeddedNodeNamesTheFile() throws IOException {
        Files.writeString(folder.resolve("application.conf"), HIDDEN);
        try (URLClassLoader loader = loader()) {
            ActorSystem<Void> system = Adapter.toTyped(
                    org.apache.pekko.actor.ActorSystem.create("embedded", ConfigFactory.load(loader), loader));
            try {
                assertNames("application.conf", assertThrows(InvalidSettings.class, () -> Raft.get(system)));
            } finally {
                ActorTestKit.shutdown(system);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"sub/node.conf\"",
                "\"sub/node\"",
                "required(classpath(\"my conf/sub/node.conf\"))",
                "file(\"FOLDER/sub/node.conf\")"
            })
    void findsAnIncludedFileOfWhichNoSettingIsRead(String include) throws IOException {
        Path own = folder.resolve("my conf");
        Path included =
                Files.writeString(Files.createDirectories(own.resolve("sub")).resolve("node.conf"), HIDDEN);
        Path main = Files.writeString(
                own.resolve("main.conf"),
                "uitto.cluster = shop\r\ninclude " + include.replace("FOLDER", own.toString()));
        try (URLClassLoader loader = loader()) {
            Config config = ConfigFactory.parseFile(
                    main.toFile(), ConfigParseOptions.defaults().setClassLoader(loader));

            assertNames(
                    "node.conf", assertThrows(ConfigurationException.class, () -> ConfigFiles.check(config, loader)));
            Files.writeString(included, HIDDEN.replace("\r", "\r\n"));
            assertDoesNotThrow(() -> ConfigFiles.check(config, loader));
        }
    }

    @Test
    void checksTheFileOfADeployment() throws IOException {
        File file = Files.writeString(folder.resolve("deployed.conf"), HIDDEN).toFile();

        assertNames(
                "deployed.conf",
                assertThrows(
                        ConfigurationException.class,
                        () -> DeploymentSettings.apply(file, ConfigFactory.defaultReference())));
    }
}
