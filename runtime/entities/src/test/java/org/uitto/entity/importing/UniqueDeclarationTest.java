package org.uitto.entity.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.importing.Wallet.Content;
import org.uitto.replicated.ReplicationException.UniqueUnavailable;
import org.uitto.scaladsl.Uniques;

/** Declares constraints for wallets in unusual ways. */
class UniqueDeclarationTest {
    @Test
    @Tag("thorough")
    void aReferenceThatWasUsedBeforeInitRequiresTheConstraintAfterwards() {
        try (var cluster = new LoopbackCluster(
                ConfigFactory.parseString("uitto.log.journal = pekko.persistence.journal.inmem")
                        .withFallback(Wallet.REGISTRATIONS),
                "a")) {
            ClusterSharding node = ClusterSharding.get(cluster.startNode("a"));
            node.init(Wallet.entity());
            node.count(Wallet.KEY, Duration.ofMinutes(1)).toCompletableFuture().join();
            ClusterSharding client =
                    ClusterSharding.get(cluster.startClient("client", "uitto.proxy.give-up-after = 10 s"));
            var wallet = client.entityRefFor(Wallet.KEY, "early");
            Supplier<Content> pay =
                    () -> wallet.<Content>ask(replyTo -> new Wallet.Pay(1, replyTo), Duration.ofMinutes(1))
                            .toCompletableFuture()
                            .join();
            assertEquals(1, pay.get().sum());

            client.init(Wallet.entity()
                    .withUnique(
                            Unique.<Content>of(Wallet.KEY, "sum", 1, content -> Optional.of(Key.of(content.sum())))));

            assertInstanceOf(
                    UniqueUnavailable.class,
                    assertThrows(CompletionException.class, pay::get).getCause());
        }
    }

    @Test
    @SuppressWarnings("NullAway")
    void aScalaFunctionThatReturnsNullIsAnError() {
        Unique<String> constraint = Uniques.of(Wallet.KEY, "sum", 1, _ -> null);

        var failure = assertThrows(NullPointerException.class, () -> constraint.keyOf("state"));

        assertTrue(failure.toString().contains("null instead of None"), failure::toString);
    }
}
