package org.uitto.laboratory.bench.tpcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.transactions.Transactions;
import org.uitto.tools.server.LoopbackPorts;

@Tag("thorough")
class ConsistencyCheckerTest {
    private static final Scale SCALE = new Scale(1, Scale.MAX_SHRINK);

    @Test
    void findsPartsOfTransactions(@TempDir Path folder) {
        String settings = """
                include required(classpath("uitto.conf"))
                uitto { node = a, data-directory = %s, members.a = "127.0.0.1:%s" }
                """.formatted(ConfigUtil.quoteString(folder.toString()), LoopbackPorts.one());
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        try {
            Schema.init(ClusterSharding.get(system));
            Transactions transactions = Transactions.of(system).withTimeout(Duration.ofMinutes(1));
            Loader.load(transactions, SCALE);
            assertEquals(Set.of(), ConsistencyChecker.check(system, SCALE).violated());

            transactions.run(tx -> {
                tx.update(Schema.DISTRICT, "1-1", district -> district.afterPayment(1));
                tx.update(Schema.STOCK, "1-1", stock -> stock.afterOrder(1, false));
                return tx.update(Schema.ORDER, "1-1-30", order -> order.delivered(1, 1));
            });

            assertEquals(
                    Set.of(1, 2, 9, 10, 11, 12, 13),
                    ConsistencyChecker.check(system, SCALE).violated());
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
