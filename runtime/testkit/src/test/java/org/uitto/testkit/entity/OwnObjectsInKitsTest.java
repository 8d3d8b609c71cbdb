package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.EventSourcedBehavior;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.persistence.EventSourcedBehaviorTestKit;

/** The unit test kits return a test's own arrays and objects, which it may compare by identity, also next to parts of a mutable state. */
@SuppressWarnings("ArrayRecordComponent") // Compared by identity on purpose.
class OwnObjectsInKitsTest {
    private static final ActorTestKit ACTORS = ActorTestKit.create();
    private static final EntityTypeKey<Object> ARCHIVE = EntityTypeKey.create(Object.class, "Archive");

    /** Mutable, and without {@code equals}. */
    static final class Label {
        String text = "";
    }

    record Upload(byte[] data, Label label, ActorRef<Uploaded> replyTo) {}

    /** The event, the message and the reply. */
    record Uploaded(byte[] data, Label label, List<String> earlier) {}

    static final class Folder {
        final List<String> names = new ArrayList<>();
    }

    private static final class Uploads extends EventSourcedBehavior<Upload, Uploaded, Folder> {
        Uploads() {
            super(PersistenceId.of("Uploads", "a"));
        }

        @Override
        public Folder emptyState() {
            return new Folder();
        }

        @Override
        public CommandHandler<Upload, Uploaded, Folder> commandHandler() {
            return (folder, upload) -> {
                Uploaded event = new Uploaded(upload.data(), upload.label(), folder.names);
                return Effect()
                        .persist(event)
                        .thenSend(ARCHIVE, "a", event)
                        .thenReply(upload.replyTo(), after -> new Uploaded(upload.data(), upload.label(), after.names));
            };
        }

        @Override
        public EventHandler<Folder, Uploaded> eventHandler() {
            return (folder, _) -> {
                folder.names.add("file");
                return folder;
            };
        }
    }

    private final byte[] data = {1, 2};
    private final Label label = new Label();

    @AfterAll
    static void stop() {
        ACTORS.shutdownTestKit();
    }

    private Uploaded after(int count) {
        return new Uploaded(data, label, Collections.nCopies(count, "file"));
    }

    @Test
    void theEventSourcedKitCopiesOnlyThePartsOfTheState() {
        var kit = EventSourcedBehaviorTestKit.<Upload, Uploaded, Folder>create(
                ACTORS.system(), new Uploads(), EventSourcedBehaviorTestKit.disabledSerializationSettings());

        for (int count = 0; count < 3; count++) {
            var result = kit.<Uploaded>runCommand(replyTo -> new Upload(data, label, replyTo));

            assertEquals(after(count), result.event());
            assertEquals(after(count), result.sent().getFirst().message());
            assertEquals(after(count + 1), result.reply());
        }
    }

    @Test
    void theHandlerKitCopiesOnlyThePartsOfTheState() {
        var kit = ReplicatedBehaviorTestKit.of(new Uploads());
        Upload upload = new Upload(data, label, ReplicatedBehaviorTestKit.replyTo());
        Folder folder = kit.emptyState();

        for (int count = 0; count < 3; count++) {
            var outcome = kit.handle(folder, upload);

            assertEquals(List.of(after(count)), outcome.events());
            assertEquals(after(count), kit.sentBy(folder, upload).getFirst().message());
            assertEquals(after(count + 1), outcome.reply());
            folder = outcome.state();
        }
    }
}
