package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.journal.JournalRoom;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.schema.RegisteredType;

/** The start of a single node with default settings. */
class DefaultNodeTest {
    record Note(String text) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<Note>> NOTE = RecordBehavior.typeKey("Note");

    private final int port = LoopbackCluster.nextFreePort();

    @TempDir
    private Path folder = Path.of("");

    @Test
    void startsWithASmallJournalAndRestartsFromIt() {
        run(system -> {
            Records.of(system, NOTE).blocking().put("1", new Note("tea"));

            long usedBytes =
                    JournalRoom.of(system.settings().config(), "uitto.journal").usedBytes();
            assertTrue(usedBytes > 0 && usedBytes < 4 << 20, usedBytes + " bytes");
        });
        run(system -> {
            assertEquals(
                    Optional.of(new Note("tea")),
                    Records.of(system, NOTE).blocking().get("1"));
            assertUittosSerializersCanBeCreated(KryoCodec.get(system));
        });
    }

    /** The start does not check them. Asking for a schema creates the serializer. */
    private static void assertUittosSerializersCanBeCreated(KryoCodec codec) {
        var own = codec.registrations().all().stream()
                .filter(each -> each.id() >= RegisteredType.FIRST_UITTO_ID && each.id() < RegisteredType.FIRST_USER_ID)
                .toList();
        assertFalse(own.isEmpty());
        for (RegisteredType each : own) {
            if (!codec.hasCustomSerializer(each.type())) {
                assertNotNull(codec.describe(each.id()), each.type().getName());
            }
        }
    }

    private void run(Consumer<ActorSystem<Void>> action) {
        String settings = """
                include required(classpath("uitto.conf"))
                uitto { node = a, members.a = "127.0.0.1:%s", data-directory = %s }
                """.formatted(port, ConfigUtil.quoteString(folder.toString()));
        ActorSystem<Void> system =
                ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        try {
            ClusterSharding.get(system).init(Entity.of(NOTE, context -> new RecordBehavior<Note>(context) {}));
            action.accept(system);
        } finally {
            system.terminate();
            system.getWhenTerminated().toCompletableFuture().join();
        }
    }
}
