package org.uitto.samples.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.docs.Checkout.CommandResult;

/** Follows "Blocked persistence ids" in docs/reference/journals.md with an ordinary persistent actor. */
@Tag("long")
@Timeout(600)
class BlockedPersistenceIdTest {
    private static final String PAGE = "docs/reference/journals.md";

    @TempDir
    private Path folder = Path.of("");

    /** Appends words, and takes a snapshot after the first. The empty word reports the state, and stops the actor. */
    private static final class Cart extends EventSourcedBehavior<String, String, String> {
        private final CompletableFuture<String> result;

        Cart(CompletableFuture<String> result) {
            super(PersistenceId.of("Cart", "anna"));
            this.result = result;
        }

        @Override
        public String emptyState() {
            return "";
        }

        @Override
        public CommandHandler<String, String, String> commandHandler() {
            return (state, word) -> word.isEmpty()
                    ? Effect().stop().thenRun(() -> result.complete(state))
                    : Effect().persist(word);
        }

        @Override
        public EventHandler<String, String> eventHandler() {
            return (state, word) -> (state + " " + word).strip();
        }

        @Override
        public boolean shouldSnapshot(String state, String word, long sequenceNr) {
            return sequenceNr == 1;
        }

        @Override
        public SignalHandler<String> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(
                            RecoveryFailed.class,
                            (_, failed) -> result.complete(failed.failure().toString()))
                    .build();
        }
    }

    @Test
    void aDiscardedActorContinuesFromItsSnapshotOrWithoutIt() throws Exception {
        try (Checkout checkout = new Checkout(folder)) {
            assertEquals("tea marmalade milk", startAndAdd("tea", "marmalade", "milk"));
            corrupt("marmalade");
            run(checkout, "config/uitto journal repair data/a/journal --yes");
            String refusal = startAndAdd();
            assertTrue(refusal.contains("--discard"), refusal);

            DocumentedCommand discard =
                    DocumentedCommand.of(Block.with(PAGE, "--discard")).getFirst();
            discard.assertPrinted(run(checkout, discard.command()));
            assertEquals("tea bread", startAndAdd("bread"));
            assertEquals("tea bread", startAndAdd());

            run(checkout, discard.command());
            run(checkout, Block.with(PAGE, "sha256sum").text());
            assertEquals("rice", startAndAdd("rice"));
            assertEquals("rice", startAndAdd());
        }
    }

    private static String run(Checkout checkout, String command) {
        CommandResult result = checkout.run(command);
        assertEquals(0, result.exitCode(), result::text);
        return result.text();
    }

    private void corrupt(String word) throws IOException {
        Path segment = folder.resolve("data/a/journal/0000000000000001.segment");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[new String(bytes, ISO_8859_1).indexOf(word)] ^= 1;
        Files.write(segment, bytes);
    }

    /** Runs the actor in a new actor system, and returns its state or the failure of its recovery. */
    private String startAndAdd(String... words) throws Exception {
        var settings = ConfigFactory.parseMap(Map.of(
                "pekko.persistence.journal.plugin", "uitto.journal",
                "pekko.persistence.snapshot-store.plugin", "uitto.snapshot-store",
                "uitto.journal.segment-size", "1 MiB",
                "uitto.journal.directory", folder.resolve("data/a/journal").toString(),
                "uitto.snapshot-store.directory",
                        folder.resolve("data/a/snapshots").toString()));
        CompletableFuture<String> result = new CompletableFuture<>();
        ActorSystem<String> system = ActorSystem.create(new Cart(result), "shop", ConfigFactory.load(settings));
        List.of(words).forEach(system::tell);
        system.tell("");
        system.getWhenTerminated().toCompletableFuture().get();
        return result.getNow("The actor has stopped without a result");
    }
}
