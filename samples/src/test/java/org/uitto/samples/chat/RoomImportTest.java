package org.uitto.samples.chat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.CommandRun;
import org.uitto.samples.ReleasedJar;
import org.uitto.tools.web.WebAddress;

/** The rooms that the jar of Uitto 0.8 has stored, in snapshots and logs. */
@Tag("thorough")
@Timeout(600)
class RoomImportTest {
    private static final String SESSION = "session-of-this-test";
    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
            "uitto.snapshot { after-log-bytes = 32 KiB, retained-log-bytes = 1 KiB }",
            LocalCluster.Options.QUICK_START);

    @Test
    void aRollingUpdateKeepsEveryMessageOnce() {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.CHAT, OPTIONS)) {
            cluster.nodes().forEach(node -> cluster.runFrom(node, ReleasedJar.path(8)));
            cluster.startAll();
            String yard;
            String leaderless;
            List<JsonNode> stored;
            try (ChatClient old = join(cluster, "a")) {
                post(old, "lobby", 1, "Hyvää päivää");
                yard = old.open("Yard");
                post(old, yard, 1, "first");
                // More than 0.8 keeps. It accepts 16 posts of a connection at once.
                for (int session = 0; session < 136; session++) {
                    postSixteen(cluster, yard, "session-with-number-" + session);
                }
                post(old, yard, 2, "last");
                stored = messagesOf(old, yard);
                assertEquals(2_050, stored.size());
                cluster.stopAndWait("c");
                leaderless = old.open("Opened without node c");
            }

            for (String node : List.of("c", "b", "a")) {
                restart(cluster, node, LocalCluster.OWN_CLASS_PATH);
                awaitReady(cluster, node);
            }

            try (ChatClient client = join(cluster, "b")) {
                post(client, yard, 2, "last"); // A page that got no reply before the update.
                assertEquals(stored, messagesOf(client, yard));
                post(client, "lobby", 2, "new");
                assertEquals(List.of("Hyvää päivää", "new"), textsOf(client, "lobby"));
                assertEquals(leaderless, client.open("opened without node C"));
                post(client, leaderless, 1, "usable");
            }
        }
    }

    @Test
    void messagesAfterADowngradeAreCopiedTooAndTheOldGroupsCanBeRetired() {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.CHAT, OPTIONS.at(() -> List.of("a")))) {
            List<String> texts = List.of("0.8", "0.9", "0.8 again", "0.9 again");
            for (String text : texts) {
                restart(cluster, "a", text.startsWith("0.8") ? ReleasedJar.path(8) : LocalCluster.OWN_CLASS_PATH);
                try (ChatClient client = join(cluster, "a")) {
                    post(client, "lobby", SESSION + texts.indexOf(text), 1, text);
                }
            }
            succeeds(cluster, "upgrade", "--yes");
            restart(cluster, "a", LocalCluster.OWN_CLASS_PATH);

            try (ChatClient client = join(cluster, "a")) {
                succeeds(cluster, "retire", "chat-room-lobby", "--actor", "--yes");
                succeeds(cluster, "retire", "chat-rooms", "--actor", "--yes");
                assertEquals(texts, textsOf(client, "lobby"));
            }
        }
    }

    private static void succeeds(LocalCluster cluster, String... command) {
        CommandRun run = CommandRun.of(Stream.concat(
                        Stream.of(command),
                        Stream.of("--config", cluster.clientConfig().toString(), "--timeout", "60"))
                .toArray(String[]::new));
        assertEquals(0, run.exitCode(), () -> run + cluster.lastOutput());
    }

    private static void restart(LocalCluster cluster, String node, String classPath) {
        if (cluster.isRunning(node)) {
            cluster.stopAndWait(node);
        }
        cluster.runFrom(node, classPath);
        cluster.start(node);
    }

    private static void awaitReady(LocalCluster cluster, String node) {
        waitAtMost(Duration.ofMinutes(2))
                .timeoutMessage(cluster::lastOutput)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    URI.create(cluster.pages(node) + "/ready")
                            .toURL()
                            .openStream()
                            .close();
                    return true;
                });
    }

    private static ChatClient join(LocalCluster cluster, String node) {
        return ChatClient.join(
                WebAddress.parse(cluster.pages(node).replace("http://", "")).orElseThrow(), "Väinö");
    }

    private static void post(ChatClient client, String room, long number, String text) {
        post(client, room, SESSION, number, text);
    }

    /** Repeats a post until it is confirmed, as the page does. */
    private static void post(ChatClient client, String room, String session, long number, String text) {
        waitAtMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(250)).until(() -> {
            client.post(room, session, number, text);
            return client.awaitThat("a reply", reply -> reply.has("n"))
                    .path("t")
                    .asText()
                    .equals("posted");
        });
    }

    private static void postSixteen(LocalCluster cluster, String room, String session) {
        try (ChatClient client = join(cluster, "a")) {
            IntStream.rangeClosed(1, 16).forEach(number -> client.post(room, session, number, session + " " + number));
            IntStream.rangeClosed(1, 16).forEach(_ -> client.await("posted"));
        }
    }

    /** Returns all that a page can show of a room, with sequence numbers, times and authors. */
    private static List<JsonNode> messagesOf(ChatClient client, String room) {
        List<JsonNode> all = new ArrayList<>();
        client.look(room, -1);
        client.awaitThat("the room", reply -> reply.path("begins").asBoolean());
        JsonNode block;
        do {
            long before =
                    all.isEmpty() ? Long.MAX_VALUE : all.getFirst().path("seq").asLong();
            client.request("history", Map.of("room", room, "before", before));
            block = client.awaitThat("older messages", reply -> reply.has("isHistory"));
            all.addAll(0, block.path("list").findParents("seq"));
        } while (block.path("older").asBoolean());
        return all;
    }

    private static List<String> textsOf(ChatClient client, String room) {
        return messagesOf(client, room).stream()
                .map(message -> message.path("text").asText())
                .toList();
    }
}
