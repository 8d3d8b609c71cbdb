package org.uitto.replicated.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.tracing.CommandTracer.Handling;

class TransactionMailboxesTest {
    private final ActorTestKit kit = ActorTestKit.create(
            ConfigFactory.parseString("uitto.proxy.give-up-after = 80 ms").withFallback(ConfigFactory.load()));
    private final BlockingQueue<ReplicaInput> tasks = new LinkedBlockingQueue<>();
    private final CommandMailboxes<String> mailboxes = newMailboxes();

    private CommandMailboxes<String> newMailboxes() {
        CompletableFuture<CommandMailboxes<String>> created = new CompletableFuture<>();
        kit.spawn(Behaviors.<ReplicaInput>setup(context -> {
            created.complete(new CommandMailboxes<>(1, context, EntityAddressing.NONE));
            return Behaviors.receiveMessage(task -> tasks.add(task) ? Behaviors.same() : Behaviors.stopped());
        }));
        return created.join();
    }

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    /** Each letter of a command is one of its entities. */
    private void add(String... commands) {
        for (String command : commands) {
            List<String> entities =
                    command.chars().mapToObj(Character::toString).toList();
            CommandOrigin origin = new CommandOrigin(
                    kit.system().ignoreRef(),
                    new BatchHeader(1, 1, 1, 1, 1, false),
                    1,
                    Optional.empty(),
                    true,
                    Handling.NONE);
            mailboxes.enqueue(
                    new QueuedCommand<>(
                            null, origin, command, entities.getFirst(), entities.size() > 1 ? entities : null),
                    false);
        }
    }

    private List<String> handled() {
        return Stream.generate(() -> mailboxes.poll(_ -> true))
                .takeWhile(Objects::nonNull)
                .map(queued -> queued.command)
                .toList();
    }

    @Test
    void aTransactionDelaysOnlyItsOwnEntitiesAndIsNotOvertaken() {
        mailboxes.hold("a");
        add("b", "ba", "cb", "c", "d", "ed");

        assertEquals(List.of("b", "d", "ed"), handled());
        mailboxes.release("a");
        assertEquals(List.of("ba", "cb", "c"), handled());
        assertTrue(Stream.of("a", "b", "c", "d", "e").noneMatch(mailboxes::isOccupied));
    }

    @Test
    void aTransactionThatWaitsTooLongLeavesAllMailboxes() throws InterruptedException {
        List<String> rejections = new ArrayList<>();
        TransactionExpiry<String> expiry =
                new TransactionExpiry<>(kit.system(), mailboxes, (_, reason) -> rejections.add(reason.message()));
        mailboxes.hold("a");
        add("ba", "b", "a");

        for (expiry.check(); rejections.isEmpty(); expiry.check()) {
            assertEquals(List.of(), handled());
            ((ReplicaInput.RunTask) tasks.take()).task().run();
        }

        assertTrue(rejections.getFirst().contains("has waited for a "), rejections.toString());
        assertEquals(List.of("b"), handled());
    }
}
