package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.accounts.Account;

/** Runs {@code split} as docs/operate/many-groups.md shows it, and with arguments that it must refuse. */
@Tag("thorough")
@Timeout(300)
@Tag("acceptance")
class SplitCommandTest {
    @TempDir
    private Path folder = Path.of("");

    private static void assertRuns(NodeInThisProcess node, String command, int exitCode, String text) {
        CommandRun run = CommandRun.ofOperator(Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of("--timeout", "60", "--config", node.client().toString()))
                .toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + run.err()).contains(text), run::toString);
    }

    @Test
    void splitsGroupsAndTypesAndExplainsRefusals() throws IOException {
        try (NodeInThisProcess node = NodeInThisProcess.withoutSharedLog(folder)) {
            SampleActor.ACCOUNTS.start(node.system());
            ClusterSharding.get(node.system())
                    .entityRefFor(Account.KEY, "anna")
                    .<Long>askWithStatus(replyTo -> new Account.Deposit(5, replyTo), Duration.ofSeconds(60))
                    .toCompletableFuture()
                    .join();
            assertRuns(node, "split Account --into 2 --at 5", 2, "either --into or --at");
            assertRuns(node, "split Account --at 1024", 2, "from 1 to 1023");
            assertRuns(node, "split counter", 1, "counter is not a group of entities");
            assertRuns(node, "split Acount", 1, "Did you mean");

            assertRuns(node, "split entities-Account", 0, "entities-Account: slices 512 to 1023 go to a new group");
            assertRuns(
                    node,
                    "split Account --into 3 --yes",
                    0,
                    "2 of 2: entities-Account: slices 342 to 682 go to entities3-Account.");
            assertRuns(node, "split Account --into 3 --yes", 0, "Nothing to split");
            assertRuns(node, "split Account --into 2", 1, "cannot be merged");
            assertRuns(node, "split entities3-Account --at 5", 1, "has slices 342 to 682");
            assertRuns(
                    node,
                    "split Account --at 1023 --yes --json",
                    0,
                    "{\"group\":\"entities2-Account\",\"result\":\"done\",\"new_group\":\"entities4-Account\",\"min_slice\":1023,");
            assertRuns(node, "split entities4-Account --yes", 1, "it has only slice 1023");
            assertRuns(node, "split Account --json", 0, "\"entities\":1,\"voters\":[\"a\"],\"split\":null}");
        }
    }
}
