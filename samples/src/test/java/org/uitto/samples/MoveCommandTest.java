package org.uitto.samples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.accounts.Account;

/** Runs {@code move} as docs/operate/move.md shows it, and with arguments that it must refuse. */
@Tag("thorough")
@Timeout(300)
@Tag("acceptance")
class MoveCommandTest {
    @TempDir
    private Path folder = Path.of("");

    private static void assertRuns(NodeInThisProcess node, String command, int exitCode, String text) {
        ErasurePageTest.assertRuns(node, exitCode, text, command.split(" "));
    }

    @Test
    void movesATypeInAndOutAndExplainsRefusals() throws IOException {
        try (NodeInThisProcess node = NodeInThisProcess.withoutSharedLog(folder)) {
            SampleActor.ACCOUNTS.start(node.system());
            for (String id : List.of("anna", "bert")) {
                ClusterSharding.get(node.system())
                        .entityRefFor(Account.KEY, id)
                        .<Long>askWithStatus(replyTo -> new Account.Deposit(5, replyTo), Duration.ofSeconds(60))
                        .toCompletableFuture()
                        .join();
            }
            String page = Files.readString(Path.of("../docs/operate/move.md"));
            assertRuns(node, "move Account --yes", 2, "Specify --to");
            assertRuns(node, "move Account --to none", 2, "is not the name of a shared log");
            assertRuns(node, "move Acount --to main", 1, "Did you mean");

            assertRuns(
                    node,
                    "move Account --to main",
                    0,
                    page.substring(
                            page.indexOf("Account goes from"),
                            page.indexOf("$ config/uitto move Account --to main --yes")));
            assertRuns(node, "move Account", 0, "Account is in its own groups.");
            assertRuns(node, "move Account --to main --yes", 0, "Done. Account is in the shared log shared-main.");
            assertRuns(node, "move Account --to main --yes", 0, "Nothing to move");
            assertRuns(node, "count Account", 0, "2");
            assertRuns(node, "export Account", 0, "bert");
            assertRuns(node, "status", 0, "shared-main");
            assertRuns(node, "split Account --into 2 --yes", 1, "--to own");
            assertRuns(
                    node,
                    "move Account --to own",
                    0,
                    "transactions of Account with the other types of shared-main will be refused");
            assertRuns(
                    node,
                    "move Account --to own --yes --json",
                    0,
                    "\"result\":\"done\",\"group\":\"entities3-Account\"");
            assertRuns(node, "split Account --into 2 --yes", 0, "go to entities4-Account");
            assertRuns(node, "move Account --to main", 1, "groups cannot be merged");
            assertRuns(node, "status", 0, "entities4-Account");
        }
    }
}
