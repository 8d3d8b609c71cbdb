package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.samples.PaymentNode.Pay;

/** Version 0.7 knows no procedures, so a client of this version runs them itself. */
@Tag("thorough")
@Timeout(300)
class ProceduresBesideOldNodeTest {
    /** Returns the state before its payment. It only reads if {@code net} is 0, and throws if that is negative. */
    record Replace(long net) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            var anna = tx.entityRefFor(PaymentNode.KEY, "anna");
            String before = tx.<Pay, String>read(anna, replyTo -> new Pay(0, replyTo));
            if (net != 0) {
                var _ = tx.<Pay, String>write(anna, replyTo -> new Pay(net, replyTo));
            }
            if (net < 0) {
                throw new ArithmeticException(before);
            }
            return before;
        }
    }

    private static String paid(long net) {
        return new PaymentNode.WithFee(net, 3).toString();
    }

    @Test
    void callsKeysExceptionsAndReadsFallBack(@TempDir Path folder) throws Exception {
        String seventh = ReleasedJar.path(7);
        int port = PortAllocator.next();
        String settings = PaymentNode.settings(port)
                + """
                uitto { node = a, members.a = "127.0.0.1:%s", data-directory = %s, entities.shared-log = main }
                """.formatted(
                        port, ConfigUtil.quoteString(folder.resolve("data").toString()));
        ActorSystem<Void> client =
                PaymentNode.start(PaymentNode.settings(0) + "uitto.contact-points = [\"127.0.0.1:" + port + "\"]");
        try (ReleasedProcess old = new ReleasedProcess(folder, seventh, PaymentNode.class, settings, "1")) {
            old.awaitOutput(PaymentNode.REPLY + paid(1));
            BlockingTransactions plain = Transactions.of(client).blocking();
            BlockingTransactions keyed = Transactions.of(client)
                    .withIdempotencyKey("anna", "key", "3")
                    .blocking();

            assertEquals(paid(1), plain.call(new Replace(2)));
            assertEquals(paid(2), keyed.call(new Replace(3)));
            assertEquals(paid(3), plain.call(new Replace(4)));
            assertEquals(paid(2), keyed.call(new Replace(3)));
            assertEquals(
                    paid(4),
                    assertThrows(ArithmeticException.class, () -> plain.call(new Replace(-1)))
                            .getMessage());
            assertEquals(paid(4), plain.read(new Replace(0)));
            assertEquals(
                    6,
                    TransactionCounters.of(client)
                            .ofProcedure(Replace.class.getName())
                            .fallbacks()
                            .sum());
        } finally {
            client.terminate();
            client.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
