package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.log.NodeId;

/** Tests several groups that receive small batches of commands at the same time. */
@Tag("thorough")
@Timeout(180)
class BatchedGroupsTest extends LoopbackGroups {
    private static final List<String> GROUPS =
            IntStream.range(0, 8).mapToObj(i -> "group-" + i).toList();
    private static final int COMMANDS = 50;

    private long sentCount;

    BatchedGroupsTest(@TempDir Path folder) throws Exception {
        super(ConfigFactory.parseString("""
                uitto.journal { directory = "%s/"${uitto.node}"/journal", segment-size = 1 MiB, reserve = 0 }
                uitto.proxy.max-batch-commands = 4
                """.formatted(folder)));
    }

    /** Sends commands to all groups at once, and checks that each group has handled them in order. */
    private void incrementAll(String sender, Runnable meanwhile) throws Exception {
        List<CompletionStage<Long>> replies = new ArrayList<>();
        for (int i = 0; i < COMMANDS; i++) {
            GROUPS.forEach(group -> replies.add(asked(sender, group, replyTo -> new Counter.Increment(1, replyTo))));
        }
        meanwhile.run();
        for (int i = 0; i < replies.size(); i++) {
            assertEquals(sentCount + 1 + i / GROUPS.size(), joined(replies.get(i)));
        }
        sentCount += COMMANDS;
    }

    @Test
    void commandsKeepTheirOrderAcrossARestart() throws Exception {
        GROUPS.forEach(this::startCounter);
        cluster.startClient("client");
        incrementAll("client", () -> {});

        cluster.stop("c");
        incrementAll("a", () -> cluster.startNode("c"));
        GROUPS.forEach(this::startCounter);
        for (String group : GROUPS) {
            joined(raft("a").operations().transferLeadership(group, Optional.of(new NodeId("a")), TIMEOUT));
        }
        cluster.stop("b"); // The restarted node is now needed for every commit.

        incrementAll("client", () -> {});
    }
}
