package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.samples.ErasurePageTest.assertRuns;
import static org.uitto.samples.ErasurePageTest.move;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRebuild;
import org.uitto.entity.RebuildReport;
import org.uitto.internal.testing.OneNode;
import org.uitto.replicated.EventHandler;
import org.uitto.samples.ErasurePageTest.Address;
import org.uitto.samples.ErasurePageTest.Customer;
import org.uitto.samples.docs.Block;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the code and the commands of docs/guide/rebuild.md. The commands run without the registrations of the entity's classes. */
@Tag("thorough")
@Timeout(300)
@Tag("acceptance")
class RebuildPageTest {
    private static final String PAGE = "docs/guide/rebuild.md";

    @TempDir
    private Path folder = Path.of("");

    private static final class TrimmingCustomer extends Customer {
        @Override
        protected EventHandler<Address, Address> eventHandler() {
            return (_, moved) -> new Address(moved.street().strip());
        }
    }

    @Test
    void theCommandsRebuildAndShowAnEntity() throws IOException {
        Config settings = ConfigFactory.parseString(ErasurePageTest.REGISTRATIONS + "uitto.entities.groups = 2")
                .withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            ClusterSharding.get(node.system()).init(Entity.of(Customer.KEY, _ -> new Customer()));
            move(node, "anna", " 1 High Street");
            move(node, "ben", "2 Mill Road");
            assertRuns(node, 0, "Customer", "snapshot", "all");
        }
        try (NodeInThisProcess node = NodeInThisProcess.start(folder, settings)) {
            ActorSystem<?> system = node.system();
            ClusterSharding.get(system).init(Entity.of(Customer.KEY, _ -> new TrimmingCustomer()));
            move(node, "ben", "3 Mill Road");

            assertRuns(node, 0, "1 would change, 1 unchanged", "rebuild", "Customer");
            node.runAsShown(Block.with(PAGE, "rebuild Customer --yes"));
            node.runAsShown(Block.with(PAGE, "anna --events"));

            assertRuns(node, 0, "0 would change, 2 unchanged", "rebuild", "Customer");
            assertRuns(node, 0, "\"done\",\"changed\":0,\"unchanged\":2", "rebuild", "Customer", "--yes", "--json");
            assertRuns(node, 0, "{\"street\":\"1 High Street\"}", "entity", "Customer", "anna");
            assertRuns(node, 0, "\"sequence_nr\":1", "entity", "Customer", "anna", "--events");
            assertRuns(node, 1, "does not exist", "entity", "Customer", "carl");
            assertRuns(node, 1, "does not exist", "rebuild", "Customer", "carl");
            assertRuns(node, 2, "--after", "rebuild", "Customer", "anna", "--after", "ben");

            CompletionStage<RebuildReport> report =
                    EntityRebuild.of(system, Customer.KEY).run();
            assertEquals(2, report.toCompletableFuture().join().unchangedCount());
        }
    }
}
