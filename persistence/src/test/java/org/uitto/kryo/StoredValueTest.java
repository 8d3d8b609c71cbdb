package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.kryo.internal.release.VersionDifferences;

/** Reads stored values with three releases of the same classes. */
final class StoredValueTest {

    record First(long cents) {}

    record Second(long cents, String money) {
        Second {
            money = money == null ? cents + " ct" : money;
        }
    }

    @Removed("cents")
    record Third(String money) {}

    enum Level {
        LOW
    }

    enum RenamedLevel {
        @Formerly("LOW")
        LITTLE
    }

    private static final List<ActorSystem> SYSTEMS = new ArrayList<>();
    private static final KryoCodec FIRST = release(First.class, Level.class);
    private static final KryoCodec SECOND = release(Second.class, RenamedLevel.class);
    private static final KryoCodec THIRD = release(Third.class, RenamedLevel.class);

    private final Set<String> rewritten = new TreeSet<>();
    private final Set<String> kept = new TreeSet<>();

    private static KryoCodec release(Class<?> state, Class<?> level) {
        ActorSystem system = ActorSystem.create(
                "release",
                ConfigFactory.parseString("uitto.kryo.registrations { \"%s\" = 2000, \"%s\" = 2001 }"
                        .formatted(state.getName(), level.getName())));
        SYSTEMS.add(system);
        return KryoCodec.get(system);
    }

    @AfterAll
    static void stop() {
        SYSTEMS.forEach(ActorSystem::terminate);
    }

    private static StoredValue stored(KryoCodec writer, Object value) throws KryoSerializationException {
        return StoredValue.ofBytes(StoredValue.of(writer.rest(value)).toBytes(), writer);
    }

    @Test
    void anOlderReleaseRefusesANewFieldAndDoesNotRewriteTheValue() throws Exception {
        StoredValue value = stored(SECOND, new Second(5, "five"));
        assertThrows(UnreadableBytesException.class, () -> value.value(FIRST));
        assertNull(value.rewrite(FIRST, rewritten, kept));
        assertEquals(Set.of(First.class.getName()), kept);
    }

    @Test
    void aRewrittenValueNoLongerNeedsItsMigration() throws Exception {
        StoredValue old = stored(FIRST, new First(5));

        StoredValue current = StoredValue.of(Objects.requireNonNull(old.rewrite(SECOND, rewritten, kept)));

        assertEquals(List.of(Second.class.getName()), old.otherVersions(SECOND));
        assertEquals(Set.of(Second.class.getName()), rewritten);
        assertEquals(List.of(), current.otherVersions(SECOND));
        assertNull(current.rewrite(SECOND, rewritten, kept));
        assertEquals(Set.of(), kept);
        assertEquals(new Third("5 ct"), current.value(THIRD));
    }

    @Test
    void aFormerEnumConstantIsAnOldVersion() throws Exception {
        StoredValue old = stored(FIRST, Level.LOW);

        StoredValue current = StoredValue.of(Objects.requireNonNull(old.rewrite(SECOND, rewritten, kept)));

        assertEquals(Set.of(RenamedLevel.class.getName()), rewritten);
        assertEquals(stored(SECOND, RenamedLevel.LITTLE), current);
    }

    @Test
    void refusesAValueWhoseMigrationWasRemovedTooEarly() throws Exception {
        StoredValue old = stored(FIRST, new First(5));
        assertEquals(new Second(5, "5 ct"), old.value(SECOND));

        THIRD.versions().restore(SECOND.versions().toBytes());

        String message = String.valueOf(assertThrows(KryoSerializationException.class, () -> old.value(THIRD))
                .getMessage());
        assertTrue(message.contains("had the field money") && message.contains("Restore the field cents"), message);
        assertThrows(KryoSerializationException.class, () -> readEvent(new VersionDifferences()));
        assertEquals(Third.class, readEvent(ReadMode.PLAIN).getClass(), "An erasure reads events of any age");
        assertNull(old.rewrite(THIRD, rewritten, kept));
        assertEquals(Set.of(Third.class.getName()), kept);
    }

    private static Object readEvent(ReadMode listener) throws KryoSerializationException {
        byte[] bytes = FIRST.toBytes(new First(5));
        KryoContext context = THIRD.borrow();
        try {
            return THIRD.reader()
                    .read(
                            context,
                            THIRD.ofManifest("2000", ClassShapes.NONE),
                            bytes,
                            0,
                            bytes.length,
                            FIRST.rest(new First(5)).shapes(),
                            listener);
        } finally {
            THIRD.release(context);
        }
    }
}
