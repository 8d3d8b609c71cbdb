package org.uitto.samples.conduit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.uitto.samples.conduit.Client.await;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.util.FileSystemUtils;
import org.uitto.samples.conduit.storage.Comment;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.tools.server.LoopbackPorts;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens the data of the Conduit of Uitto 0.8, which had no tables. {@code conduit-0.8.zip} has the data directory of its
 * node, and the responses that it gave to the user Bert, by path. Never write that file again.
 */
@Tag("thorough")
@Timeout(600)
class EarlierDataTest {
    @TempDir
    private Path folder = Path.of("");

    private final Client guest = new Client(LoopbackPorts.one(), "");
    private final String members = "a=127.0.0.1:" + LoopbackPorts.one();

    @Test
    void allResponsesAreTheSameAndTheConstraintsHold() throws IOException, InterruptedException {
        try (FileSystem zip = FileSystems.newFileSystem(Path.of("src/test/resources/conduit-0.8.zip"))) {
            FileSystemUtils.copyRecursively(zip.getPath("/"), folder);
        }
        JsonNode responses = new JsonMapper().readTree(folder.resolve("responses.json"));

        try (var conduit =
                SpringApplication.run(ConduitApplication.class, settings().toArray(String[]::new))) {
            await().until(() -> guest.logIn("anna@example.com", "secret").isDefinite());
            upgrade();
            guest.awaitReady();
            Client anna = guest.as(guest.logIn("anna@example.com", "secret").expect(200));
            Client bert = guest.as(guest.logIn("bert@example.com", "secret").expect(200));

            assertThat(responses.properties())
                    .hasSize(10)
                    .allSatisfy(old -> assertThat(
                                    bert.send("GET " + old.getKey()).expect(200).body())
                            .as(old.getKey())
                            .isEqualTo(old.getValue()));

            // The stored name has a combining diaeresis.
            guest.signUp("änni", "other@example.com").expect(409);
            guest.signUp("other", "ANNA@example.com").expect(409);
            String slug = responses
                    .get("/api/articles?favorited=bert")
                    .at("/articles/0/slug")
                    .asString();
            var comments = conduit.getBean(Storage.class).comments();
            assertThat(comments.all()).hasSize(3);
            anna.send("DELETE /api/articles/" + slug).expect(200);
            assertThat(comments.all().values()).extracting(Comment::body).containsExactly("Stays");
        }
    }

    private List<String> settings() {
        return List.of(
                "--uitto.node=a",
                "--uitto.members=" + members,
                "--uitto.data-directory=" + folder.resolve("data"),
                "--server.port=" + guest.port());
    }

    /** References need protocol version 9. */
    private void upgrade() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ConduitApplication.class.getName(),
                "uitto",
                "upgrade",
                "--yes"));
        command.addAll(settings());
        Path output = folder.resolve("upgrade.log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            assertThat(exitCode).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
