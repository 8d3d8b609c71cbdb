package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.rows.RowKey;

class StoredEntityCodecTest {
    record Old(String name) implements KryoSerializable {}

    record New(int age, String name) implements KryoSerializable {}

    private static final ActorTestKit OLD = kitWith(Old.class);
    private static final ActorTestKit NEW = kitWith(New.class);
    private static final long[] TIMES = {7, -1};

    record OnlyNew(String name) {}

    private static ActorTestKit kitWith(Class<?> state) {
        return ActorTestKit.create(
                ConfigFactory.parseString("uitto.kryo.registrations.\"" + state.getName() + "\" = 1000\n"
                                + (state == New.class
                                        ? "uitto.kryo.registrations.\"" + OnlyNew.class.getName() + "\" = 1001"
                                        : ""))
                        .withFallback(ConfigFactory.load()));
    }

    @AfterAll
    static void stop() {
        OLD.shutdownTestKit();
        NEW.shutdownTestKit();
    }

    private static StoredEntityCodec codecOf(ActorTestKit kit, List<ClassShapes> schemas) {
        StoredEntityCodec codec = new StoredEntityCodec(KryoCodec.get(kit.system()), new VersionDifferences());
        schemas.stream()
                .map(ClassShapes::toBytes)
                .forEach(bytes -> codec.register(ClassShapes.ofBytes(bytes, 0, bytes.length)));
        return codec;
    }

    private static byte[] encode(StoredEntityCodec codec, EntityRecord record) throws IOException {
        return Objects.requireNonNull(
                codec.encode("id", new StoredEntity(record, new ImportOffset("Old|", 3, true), 0), new Output(16, -1)));
    }

    @Test
    void convertsAStateOfOlderClassesAtEachRead() throws IOException {
        StoredEntityCodec writer = codecOf(OLD, List.of());
        byte[] value = encode(writer, EntityRecord.of(new Old("Ada"), TIMES, 5));
        StoredEntityCodec reader = codecOf(NEW, writer.schemas());

        for (int i = 0; i < 2; i++) {
            StoredEntity entity = reader.decode("id", value, false);
            EntityRecord record = Objects.requireNonNull(entity.record);
            assertEquals(new New(0, "Ada"), record.state(KryoCodec.get(NEW.system())));
            assertArrayEquals(TIMES, record.times());
            assertEquals(5, record.sequenceNr());
            assertEquals(new ImportOffset("Old|", 3, true), entity.importOffset);
        }
    }

    @Test
    void keepsTheBytesOfAStateOfAnUnknownClass() throws IOException {
        StoredEntityCodec writer = codecOf(NEW, List.of());
        byte[] value = encode(writer, EntityRecord.of(new OnlyNew("Ada"), TIMES, 5));
        StoredEntityCodec reader = codecOf(OLD, writer.schemas());

        EntityRecord record = Objects.requireNonNull(reader.decode("id", value, false).record);

        assertInstanceOf(FailedEntityRecord.class, record.orFailed("id"));
        assertArrayEquals(value, encode(reader, record.withTimes(TIMES)));
    }

    @Test
    void reportsATruncatedRecordAsCorrupt() {
        assertEquals(
                StoreException.Kind.CORRUPT,
                assertThrows(StoreException.class, () -> codecOf(OLD, List.of()).decode("id", new byte[] {1}, false))
                        .kind());
    }

    @Test
    void keysHaveTheOrderOfTheirIds() {
        RowKey previous = EntityKeys.ENTITY.first(0);
        for (int c = 0; c <= Character.MAX_VALUE; c++) {
            RowKey key = EntityKeys.of(EntityKeys.ENTITY, 0, (char) c + "a");
            assertEquals((char) c + "a", EntityKeys.idOf(RowKey.ofStoreKey(key.toStoreKey())));
            assertTrue(previous.compareTo(key) < 0);
            previous = key;
        }
    }
}
