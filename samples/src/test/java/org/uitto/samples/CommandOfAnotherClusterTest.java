package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

@Tag("thorough")
class CommandOfAnotherClusterTest {
    @Test
    void aCommandThatNamesAnotherClusterHasNoEffect(@TempDir Path folder) throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER, LocalCluster.Options.NONE)) {
            cluster.startAll();
            String own = cluster.clientConfig().toString();
            assertEquals(
                    "5\n",
                    CommandRun.of("counter", "add", "5", "--timeout", "120", "--config", own)
                            .out());
            String staging = Files.writeString(
                            folder.resolve("staging.conf"),
                            "include required(file(\"" + own + "\"))\nuitto.cluster = staging")
                    .toString();

            CommandRun snapshot = CommandRun.of("snapshot", "counter", "--config", staging);
            CommandRun add = CommandRun.of("counter", "add", "1", "--timeout", "60", "--config", staging);

            assertEquals(3, snapshot.exitCode(), snapshot::toString);
            assertTrue(snapshot.err().contains("belongs to the cluster \"example\""), snapshot::toString);
            assertTrue(add.err().contains("belongs to the cluster \"example\""), add::toString);
            assertEquals(
                    "5\n",
                    CommandRun.of("counter", "get", "--timeout", "60", "--config", own)
                            .out());
            assertEquals(
                    0,
                    CommandRun.of("members", "list", "counter", "--timeout", "60", "--config", own)
                            .exitCode());
        }
    }
}
