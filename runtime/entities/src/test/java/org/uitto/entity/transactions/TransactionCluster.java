package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.LoopbackCluster;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;

/** Real nodes whose types are in one log, and a client. */
final class TransactionCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String LOG = "shared-main";

    final LoopbackCluster nodes;
    final ActorSystem<Void> client;
    final Transactions transactions;

    TransactionCluster(String settings, String... names) {
        this(settings, "", List.of(names));
    }

    TransactionCluster(String settings, String clientSettings, List<String> names) {
        nodes = new LoopbackCluster(
                ConfigFactory.parseString("uitto.entities.shared-log = main\n" + settings),
                names.toArray(String[]::new));
        for (String name : names) {
            start(name, "");
        }
        client = nodes.startClient("client", clientSettings);
        transactions = Transactions.of(client).withTimeout(TIMEOUT);
    }

    void start(String node, String settings) {
        ClusterSharding sharding = ClusterSharding.get(nodes.startNode(node, settings));
        Clinic.entities().forEach(sharding::init);
    }

    EntityRef<Account.Command> account(String id) {
        return ClusterSharding.get(client).entityRefFor(Account.KEY, id);
    }

    EntityRef<Account.Command> ported(String id) {
        return ClusterSharding.get(client).entityRefFor(Account.PORTED, id);
    }

    <T> BlockingRecords<T> records(EntityTypeKey<RecordCommand<T>> type) {
        return Records.of(client, type).withTimeout(TIMEOUT).blocking();
    }

    static long balanceOf(EntityRef<Account.Command> account) {
        return joined(account.<Long>ask(Account.GetBalance::new, TIMEOUT));
    }

    static <T> T joined(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(90, TimeUnit.SECONDS).join();
    }

    static Throwable failureOf(CompletionStage<?> stage) {
        return StageFailures.causeOf(assertThrows(CompletionException.class, () -> joined(stage)));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
