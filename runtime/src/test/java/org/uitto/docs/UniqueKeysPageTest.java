package org.uitto.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.internal.testing.OneNode;
import org.uitto.reach.internal.PortAllocator;
import org.uitto.replicated.ReplicationException.DuplicateKey;
import org.uitto.testkit.Faults;
import org.uitto.testkit.entity.EntityRun;
import org.uitto.testkit.entity.EntityTestKit;

/** The examples of {@code docs/guide/unique-keys.md}. */
class UniqueKeysPageTest {
    private final Duration timeout = Duration.ofSeconds(60);

    @Test
    void theSecondUserOfAnAddressIsRejected(@TempDir Path folder) throws Exception {
        ActorTestKit actors = ActorTestKit.create("uitto", OneNode.patientSettings(folder, PortAllocator.next()));
        try {
            StringWriter printed = new StringWriter();
            PrintWriter out = new PrintWriter(printed);
            ClusterSharding sharding = ClusterSharding.get(actors.system());
            sharding.init(Entity.of(Login.KEY, _ -> new Login()).withUnique(Login.EMAIL));

            for (String user : List.of("anna", "bert")) {
                try {
                    sharding.entityRefFor(Login.KEY, user)
                            .<Done>ask(replyTo -> new Login.SetEmail("info@example.com", replyTo), timeout)
                            .toCompletableFuture()
                            .get();
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof DuplicateKey duplicate)) {
                        throw e;
                    }
                    out.println(user + ": " + duplicate.constraint() + " is taken");
                }
            }
            var owner = sharding.lookup(Login.EMAIL, Login.keyOf("Info@example.com"), timeout);
            out.println(owner.toCompletableFuture().get());

            assertTrue(
                    Files.readString(Path.of("../docs/guide/unique-keys.md")).contains("```\n" + printed + "```"),
                    printed::toString);
        } finally {
            actors.shutdownTestKit();
        }
    }

    @Tag("thorough")
    @Test
    void aSmallTypeKeepsTheKeysOfASplitOne() {
        var logins = Entity.of(Login.KEY, _ -> new Login()).withUnique(Login.EMAIL);
        var orders = Entity.of(Order.KEY, _ -> new Order()).withGroups(2);

        EntityTestKit.of(logins, orders).faults(Faults.random()).seeds(1, 2).check(run -> {
            run.split(Order.KEY, 256);
            Map<String, String> emails = new TreeMap<>();
            for (int round = 0; round < 5; round++) {
                String email = round + "@example.com";
                String winner = race(run, email);
                String former = emails.put(winner, email);

                String id = run.lookup(Login.EMAIL, Login.keyOf(email)).orElseThrow();
                assertEquals(winner, id);
                run.<Order.Save, Done>ask(
                        Order.KEY, id, replyTo -> new Order.Save(new Order.State(id, Instant.EPOCH, 1, true), replyTo));
                if (former != null) {
                    assertEquals(Optional.empty(), run.lookup(Login.EMAIL, Login.keyOf(former)));
                }
            }
        });
    }

    /** Returns the only one of three users who gets the address. */
    private static String race(EntityRun run, String email) {
        Map<String, CompletionStage<Done>> replies = new TreeMap<>();
        for (String user : List.of("anna", "bert", "cleo")) {
            replies.put(user, run.submit(Login.KEY, user, replyTo -> new Login.SetEmail(email, replyTo)));
        }
        List<String> winners = new ArrayList<>();
        replies.forEach((user, reply) -> {
            try {
                run.await(reply);
                winners.add(user);
            } catch (CompletionException e) {
                assertInstanceOf(DuplicateKey.class, e.getCause());
            }
        });
        assertEquals(1, winners.size(), winners::toString);
        return winners.getFirst();
    }
}
