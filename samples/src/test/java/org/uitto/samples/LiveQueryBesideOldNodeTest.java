package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Waiting;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.samples.PaymentNode.Pay;

/** A client's stream stays open while its node is updated from Uitto 0.8, which knows neither live queries nor the procedure. */
@Tag("thorough")
@Timeout(300)
class LiveQueryBesideOldNodeTest {
    record LastPayment() implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            return tx.<Pay, Object>read(tx.entityRefFor(PaymentNode.KEY, "anna"), replyTo -> new Pay(0, replyTo))
                    .toString();
        }
    }

    private static void payAndAwait(ActorSystem<?> client, long net, List<String> results) {
        String paid = PaymentNode.pay(client, net);
        Waiting.waitAtMost(PaymentNode.TIMEOUT).until(() -> results.contains(paid));
    }

    @Test
    void aStreamContinuesThroughTheUpdate(@TempDir Path folder) throws Exception {
        int port = PortAllocator.next();
        String settings = PaymentNode.settings(port)
                + """
                uitto { node = a, members.a = "127.0.0.1:%s", data-directory = %s, entities.shared-log = main }
                """.formatted(
                        port, ConfigUtil.quoteString(folder.resolve("data").toString()));
        ActorSystem<Void> client =
                PaymentNode.start(PaymentNode.settings(0) + "uitto.contact-points = [\"127.0.0.1:" + port + "\"]");
        List<ActorSystem<Void>> systems = new CopyOnWriteArrayList<>(List.of(client));
        List<String> results = new CopyOnWriteArrayList<>();
        try (ReleasedProcess old = new ReleasedProcess(folder, ReleasedJar.path(8), PaymentNode.class, settings, "1")) {
            old.awaitOutput(PaymentNode.REPLY);
            CompletableFuture<?> ended = Transactions.of(client)
                    .watch(new LastPayment())
                    .runForeach(results::add, client)
                    .toCompletableFuture();
            payAndAwait(client, 2, results);
            payAndAwait(client, 3, results);

            old.stop();
            systems.add(PaymentNode.start(settings));
            payAndAwait(client, 4, results);
            payAndAwait(client, 5, results);

            assertFalse(ended.isDone(), ended::toString);
        } finally {
            systems.forEach(ActorSystem::terminate);
            systems.forEach(
                    system -> system.getWhenTerminated().toCompletableFuture().join());
        }
    }
}
