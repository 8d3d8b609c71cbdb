package org.uitto.tools.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.commandline.SettingsRefused;

class ServingNodeTest {
    @Test
    void anEmbeddedServerTakesOnlyItsOwnBlockFromTheApplication(@TempDir Path folder) throws Exception {
        Files.writeString(folder.resolve("application.conf"), """
                uitto.node = ${NOT_SET}
                uitto.kryo.registrations { "com.example.Deposit" = 1210 }
                uitto-redis.password = secret
                """);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader application =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, before)) {
            Thread.currentThread().setContextClassLoader(application);

            Config settings = ServingNode.singleNodeConfig(folder, "redis");

            assertEquals("secret", settings.getString("uitto-redis.password"));
            assertFalse(settings.getObject("uitto.kryo.registrations").containsKey("com.example.Deposit"));
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Test
    void namesTheFileToIncludeIfTheKryoIdsAreMissing() {
        SettingsRefused refusal =
                assertThrows(SettingsRefused.class, () -> ServingNode.requireKryoIds(ConfigFactory.empty(), "redis"));

        assertTrue(String.valueOf(refusal.getMessage()).endsWith("include required(classpath(\"redis-node.conf\"))"));
    }
}
