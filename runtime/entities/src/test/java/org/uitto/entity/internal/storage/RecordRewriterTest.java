package org.uitto.entity.internal.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Output;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.release.RecordRewriter;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.NotMigrated;
import org.uitto.kryo.Removed;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.SchemaVersion;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.store.internal.KeyValueStore;
import org.uitto.store.internal.StoreFile;
import org.uitto.store.internal.StoreFiles;
import org.uitto.store.internal.StoreProvider;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.WorkingCopy;

/** Opens the same records with the classes of several releases. */
@Tag("thorough")
class RecordRewriterTest {

    private static final int COUNT = 2_500;

    record First(long cents) {}

    record Second(long cents, String money) {
        Second {
            money = money == null ? cents + " ct" : money;
        }
    }

    @Removed("cents")
    record Third(String money) {}

    @Removed("cents")
    @NotMigrated("cents")
    record Unrelated(String money) {}

    record Unfilled(long cents, String money) {}

    @SchemaVersion(2)
    record Declared(long cents, String money) {
        Declared {
            money = money == null ? cents + " ct" : money;
        }
    }

    @SchemaVersion(2)
    record DeclaredUnfilled(long cents, String money) {}

    @NotMigrated("cents")
    record RolledBack(long cents, String money) {}

    record Renamed(@Formerly("cents") long price, String money) {}

    record Priced(long price, String money) {}

    @Removed("money")
    record Noted(long price, int note) {}

    @JsonDeserialize(as = Json.class)
    public interface State {}

    public record Json(String money) implements State {}

    record Tipped(long cents, String money) {
        Tipped {
            money = money == null ? "none" : money;
        }
    }

    public record Extended(String money, @Nullable String currency) {}

    /** Version 2 calls the field {@code sum} {@code money}. */
    public static final class Renaming extends AddingCurrency {
        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return ((ObjectNode) json).set("money", ((ObjectNode) json).remove("sum"));
        }
    }

    /** Version 2 has a currency. */
    public static class AddingCurrency extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return fromVersion == 1
                    ? ((ObjectNode) json).put("money", json.get("money").asText() + " ct")
                    : json;
        }
    }

    /** Version 2 fills the field {@code currency}. */
    public static final class Filling extends AddingCurrency {
        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return ((ObjectNode) json).put("currency", "EUR");
        }
    }

    /** Version 3 of the class {@code Former} is {@link Json}. */
    public static final class RenamingClass extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 3;
        }

        @Override
        public String transformClassName(int fromVersion, String className) {
            return Json.class.getName();
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return json;
        }
    }

    /** Version 1, which can read version 2. */
    public static final class Forward extends AddingCurrency {
        @Override
        public int currentVersion() {
            return 1;
        }

        @Override
        public int supportedForwardVersion() {
            return 2;
        }
    }

    private final List<ActorSystem<Void>> systems = new ArrayList<>();
    private final MemoryStore store = new MemoryStore();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    @Test
    void resumesAPassAndDoesNotRepeatItForTheSameClasses() throws Exception {
        Release first = kryo(First.class).writing(First::new);
        Release interrupted = kryo(Second.class).opening(first);
        interrupted.rewriter.step();
        assertEquals(Set.of(Second.class.getName()), interrupted.rewriter.classNames());

        Release second = kryo(Second.class).opening(interrupted);
        int stepCount = second.finish();

        assertEquals(3, stepCount, "Two pages, and the end of the store");
        assertEquals(Set.of(), second.rewriter.classNames());
        assertEquals(List.of(Second.class.getName()), second.differences.classNames());
        assertEquals(0, kryo(Second.class).opening(second).finish());
        kryo(Third.class).opening(second).assertStates(id -> new Third(id + " ct"));
    }

    /** A constructor may call any class, so a release can add a migration without changing a stored one. */
    @Test
    void repeatsThePassIfOnlyTheCodeHasChanged(@TempDir Path folder) throws Exception {
        Release checked = kryo(Unfilled.class).opening(kryo(Unfilled.class).writing(id -> new Unfilled(id, "")));
        checked.finish();
        assertEquals(0, kryo(Unfilled.class).opening(checked).finish());
        Files.writeString(folder.resolve("Rates.class"), "new code");

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {folder.toUri().toURL()}, getClass().getClassLoader())) {
            assertTrue(new Release(registrationOf(Unfilled.class), loader)
                            .opening(checked)
                            .finish()
                    > 0);
        }
    }

    @Test
    void failsTheEntitiesThatWereNotRewrittenBeforeTheirMigrationWasRemoved() throws Exception {
        Release second = kryo(Second.class).opening(kryo(First.class).writing(First::new));
        second.rewriter.step();

        Release third = kryo(Third.class).opening(second);
        third.finish();

        assertEquals(new Third("0 ct"), third.record(0).state(third.kryo));
        String error = ((FailedEntityRecord) third.record(COUNT - 1).orFailed("last"))
                .failure()
                .error();
        assertTrue(error.contains("Restore the field cents"), error);
        assertEquals(Set.of(Third.class.getName()), third.rewriter.classNames());
        Release restored = kryo(Second.class).opening(third);
        restored.finish();
        assertEquals(
                new Second(COUNT - 1, (COUNT - 1) + " ct"),
                restored.record(COUNT - 1).state(restored.kryo));
    }

    @Test
    @SuppressWarnings("NullAway") // The field is not used yet.
    void rewritesAfterAReleaseThatOnlyAddsAConstructor() throws Exception {
        Release added = kryo(Unfilled.class).writing(id -> new Unfilled(id, null));
        Release second = kryo(Second.class).opening(added);

        second.finish();

        assertEquals(List.of(Second.class.getName()), second.differences.classNames());
        kryo(Third.class).openingSnapshotOf(second).assertStates(id -> new Third(id + " ct"));
    }

    @Test
    void aPostponedPassChangesNothingAndThenCoversAllRecords() throws Exception {
        Release first = kryo(First.class).writing(First::new);
        byte[] stored = store.get(keyOf(0));
        Release canary = kryo(Second.class).opening(first);

        canary.rewriter.postpone();
        canary.rewriter.step();
        assertArrayEquals(stored, store.get(keyOf(0)));
        assertEquals(Set.of(Second.class.getName()), canary.rewriter.classNames());

        canary.rewriter.allow();
        assertEquals(Set.of(), canary.rewriter.classNames());
        kryo(Third.class).openingSnapshotOf(canary).assertStates(id -> new Third(id + " ct"));
    }

    @Test
    void aFieldThatIsRemovedWithoutMigrationIsSkipped() throws Exception {
        Release second = kryo(Second.class).opening(kryo(First.class).writing(First::new));
        second.rewriter.step();

        Release third = kryo(Unrelated.class).opening(second);
        third.finish();

        assertNull(((Unrelated) third.record(COUNT - 1).state(third.kryo)).money());
        assertEquals(Set.of(), third.rewriter.classNames());
    }

    @Test
    void aVersionThatPrecedesARecordIsNoMigrationOfIt() throws Exception {
        Release second = kryo(Second.class).writing(id -> new Second(id, "any"));
        Release renamed = kryo(Renamed.class).opening(second);
        renamed.finish();
        Release priced = kryo(Priced.class).opening(renamed).writing(id -> new Priced(id, "any"));

        kryo(Noted.class).opening(priced).assertStates(id -> new Noted(id, 0));
    }

    @Test
    void recordsThatTheFourthReleaseReadWithoutTheirMigrationStayReadableAndKeepTheirBytes() throws Exception {
        Release fourth = kryo(First.class).writing(First::new);
        for (Object state : List.of(new Second(1, "any"), new Third("any"))) {
            fourth.codec.register(kryo(state.getClass()).kryo.rest(state).shapes());
        }

        Release third = kryo(Third.class).opening(fourth);
        third.finish();

        assertNull(((Third) third.record(5).state(third.kryo)).money());
        assertEquals(Set.of(Third.class.getName()), third.rewriter.classNames());
        kryo(Second.class).opening(third).assertStates(id -> new Second(id, id + " ct"));
    }

    @Test
    void appliesAJacksonMigrationOnceAndNeverReversesIt() throws Exception {
        Release second =
                jackson(AddingCurrency.class).opening(jackson(Forward.class).writing(id -> new Json("" + id)));
        second.finish();
        assertEquals(List.of(Json.class.getName()), second.differences.classNames());
        assertEquals(Set.of(), second.rewriter.classNames());

        Release older = jackson(Forward.class).opening(second);
        older.finish();

        assertEquals(Set.of(Json.class.getName()), older.rewriter.classNames());
        Release again = jackson(AddingCurrency.class).opening(older);
        again.assertStates(id -> new Json(id + " ct"));
        assertEquals(List.of(), again.differences.classNames());
    }

    @Test
    void aFieldThatNoReleaseHasMigratedCanBeRemovedAtAnyTime() throws Exception {
        Release second = kryo(Tipped.class).opening(kryo(First.class).writing(First::new));
        second.rewriter.step();

        Release third = kryo(Third.class).openingSnapshotOf(second);
        third.finish();

        assertNull(((Third) third.record(COUNT - 1).state(third.kryo)).money());
        assertEquals(Set.of(), third.rewriter.classNames());
    }

    @Test
    void readsJacksonRecordsAgainOnlyAfterAChange() throws Exception {
        Release first = jackson(Forward.class).writing(id -> new Json("" + id));

        assertEquals(0, jackson(Forward.class).opening(first).finish());
        assertEquals(4, jackson(AddingCurrency.class).opening(first).finish());
    }

    @Test
    void keepsAJacksonRecordWithAnUnknownFieldEvenIfItWouldGrow() throws Exception {
        Release newer = json(Extended.class, "").storing(Extended.class, "{\"money\":\"5\",\"n\":1}");
        byte[] stored = store.get(keyOf(0));

        newer.rewriter.restart();
        newer.finish();

        assertArrayEquals(stored, store.get(keyOf(0)));
        assertEquals(1, newer.rewriter.classNames().size());
    }

    @Test
    void failsTheEntitiesWhoseJacksonMigrationWasDropped() throws Exception {
        Release second = migrating(Json.class, Renaming.class).storing(Json.class, "{\"sum\":\"5\"}");
        assertEquals(new Json("5"), second.record(0).state(second.kryo));

        Release third = json(Json.class, "").openingSnapshotOf(second);

        assertFails(third, 0, "Restore its JacksonMigration");
        third.writing(_ -> new Json("new")).assertStates(_ -> new Json("new"));
    }

    @Test
    void refusesAnUnfinishedPassWithoutTheJacksonMigrationOfItsValues() throws Exception {
        Release second =
                jackson(AddingCurrency.class).opening(jackson(Forward.class).writing(id -> new Json("" + id)));
        second.rewriter.step();
        Release restarted = jackson(AddingCurrency.class).opening(second);
        Release third =
                new Release("pekko.actor.serialization-bindings.\"" + Json.class.getName() + "\" = jackson-cbor");

        String error = assertThrows(IllegalStateException.class, () -> third.opening(restarted))
                .toString();

        assertTrue(error.contains(Json.class.getName()) && error.contains("Restore the migration"), error);
        restarted.finish();
        third.opening(restarted).assertStates(id -> new Json(id + " ct"));
    }

    @Test
    void resumesAPassWithTheMigrationOfASerializerThatWritesNoClassNames() throws Exception {
        String settings = """
                pekko.actor.serialization-bindings."%1$s" = jackson-cbor
                pekko.serialization.jackson.jackson-cbor { type-in-manifest = %3$s, migrations."%1$s" = "%2$s" }
                """;
        String state = State.class.getName();
        String migrating = settings.formatted(state, AddingCurrency.class.getName(), "off");
        Release first = new Release(settings.formatted(state, Forward.class.getName(), "off"));
        Release second = new Release(migrating).opening(first.writing(id -> new Json("" + id)));
        second.rewriter.step();

        Release withClassNames = new Release(settings.formatted(state, AddingCurrency.class.getName(), "on"));
        assertThrows(IllegalStateException.class, () -> withClassNames.opening(second));
        new Release(migrating).opening(second).assertStates(id -> new Json(id + " ct"));
    }

    @Test
    void rewritesARenamedClassWhoseFormerNameHadAHigherVersion() throws Exception {
        Release release = json(
                        Json.class,
                        "pekko.serialization.jackson.migrations.Former = \"" + RenamingClass.class.getName() + "\"")
                .storing("Former#2", "{\"money\":\"5\"}");

        release.rewriter.restart();
        release.finish();

        assertEquals(Set.of(), release.rewriter.classNames());
        Release withoutMigration = json(Json.class, "").opening(release);
        assertEquals(new Json("5"), withoutMigration.record(0).state(withoutMigration.kryo));
    }

    @Test
    void failsTheEntitiesWhoseMigrationWasRemovedWithoutItsField() throws Exception {
        Release second = kryo(Second.class).opening(kryo(First.class).writing(First::new));
        second.rewriter.step();

        Release third = kryo(Unfilled.class).openingSnapshotOf(second);

        assertEquals(new Unfilled(0, "0 ct"), third.record(0).state(third.kryo));
        assertFails(third, COUNT - 1, "Restore the field cents and that code");
    }

    @Test
    @SuppressWarnings("NullAway") // The field is not used.
    void theRollbackOfAMigrationReadsDataThatPrecedesItsField() throws Exception {
        Release first = kryo(First.class).writing(First::new);
        Release declared = kryo(Declared.class).opening(first);
        declared.assertStates(id -> new Declared(id, id + " ct"));
        Release undeclared = kryo(Second.class).opening(first);
        undeclared.assertStates(id -> new Second(id, id + " ct"));

        kryo(Unfilled.class).openingSnapshotOf(declared).assertStates(id -> new Unfilled(id, null));
        kryo(RolledBack.class).openingSnapshotOf(undeclared).assertStates(id -> new RolledBack(id, null));
        for (Class<?> removal : List.of(DeclaredUnfilled.class, Third.class)) {
            assertFails(kryo(removal).openingSnapshotOf(declared), 1, "Restore the field cents and that code");
        }
    }

    @Test
    void failsTheEntitiesThatLackAPropertyOfADroppedJacksonMigration() throws Exception {
        Release second = migrating(Extended.class, Filling.class).storing(Extended.class, "{\"money\":\"5\"}");
        assertEquals(new Extended("5", "EUR"), second.record(0).state(second.kryo));

        Release third = json(Extended.class, "").openingSnapshotOf(second);

        assertFails(third, 0, "property currency");
        third.storing(Extended.class, "{\"money\":\"5\",\"currency\":null}");
        assertEquals(new Extended("5", null), third.record(0).state(third.kryo));
    }

    @Test
    void theReleaseBeforeAJacksonMigrationReadsOldData() throws Exception {
        Release newer = migrating(Extended.class, Filling.class).storing(Extended.class, "{\"money\":\"5\"}");
        assertEquals(new Extended("5", "EUR"), newer.record(0).state(newer.kryo));

        Release older = migrating(Extended.class, Forward.class).openingSnapshotOf(newer);

        assertEquals(new Extended("5", null), older.record(0).state(older.kryo));
    }

    @Test
    void aClassCanChangeAgainAfterItsJacksonMigrationWasDropped() throws Exception {
        Release second =
                migrating(Extended.class, Renaming.class).storing(Extended.class, "{\"sum\":\"5\",\"currency\":null}");
        assertEquals(new Extended("5", null), second.record(0).state(second.kryo));

        Release later = json(Extended.class, "").openingSnapshotOf(second);
        later.storing(Extended.class, "{\"money\":\"5\",\"note\":\"removed since\"}");

        assertEquals(new Extended("5", null), later.record(0).state(later.kryo));
    }

    record Listing(long cents, List<Long> history) {}

    record Appending(long cents, List<Long> history) {
        Appending {
            if (!history.contains(cents)) {
                history.add(cents);
            }
        }
    }

    @Removed("cents")
    record AppendingAgain(long cents, List<Long> history) {
        AppendingAgain {
            if (!history.contains(cents)) {
                history.add(cents);
            }
        }
    }

    @Removed("cents")
    record Listed(List<Long> history) {}

    @Test
    void aMigrationInPlaceCanBeRemovedOnlyAfterThePass() throws Exception {
        Release second =
                kryo(Appending.class).opening(kryo(Listing.class).writing(id -> new Listing(id, new ArrayList<>())));
        second.rewriter.step();

        Release early = kryo(Listed.class).openingSnapshotOf(second);
        early.finish();
        assertTrue(early.rewriter.unreadable().count() > 0);
        assertFails(kryo(Listed.class).openingSnapshotOf(early), COUNT - 1, "Restore the field cents");

        Release restored = kryo(AppendingAgain.class).openingSnapshotOf(early);
        restored.finish();
        kryo(Listed.class).openingSnapshotOf(restored).assertStates(id -> new Listed(List.of(id)));
    }

    private static void assertFails(Release release, int id, String reason) {
        String error = assertInstanceOf(
                        FailedEntityRecord.class, release.record(id).orFailed("e" + id))
                .failure()
                .error();
        assertTrue(error.contains(reason), error);
    }

    private Release migrating(Class<?> state, Class<?> migration) {
        return json(
                state,
                "pekko.serialization.jackson.migrations.\"%s\" = \"%s\""
                        .formatted(state.getName(), migration.getName()));
    }

    private Release json(Class<?> state, String settings) {
        return new Release(
                "pekko.actor.serialization-bindings.\"" + state.getName() + "\" = jackson-json\n" + settings);
    }

    private Release kryo(Class<?> state) {
        return new Release(registrationOf(state));
    }

    private static String registrationOf(Class<?> state) {
        return "uitto.kryo.registrations.\"" + state.getName() + "\" = 2000";
    }

    private Release jackson(Class<?> migration) {
        return new Release("""
                pekko.actor.serialization-bindings."%1$s" = jackson-cbor
                pekko.serialization.jackson.migrations."%1$s" = "%2$s"
                """.formatted(Json.class.getName(), migration.getName()));
    }

    private static byte[] keyOf(int id) {
        return EntityKeys.of(EntityKeys.ENTITY, id * EntityTypeKey.SLICES / COUNT, "e" + id)
                .toStoreKey();
    }

    private final class Release {
        final VersionDifferences differences = new VersionDifferences();
        final KryoCodec kryo;
        final StoredEntityCodec codec;
        final RecordRewriter rewriter;

        Release(String settings) {
            this(settings, RecordRewriterTest.class.getClassLoader());
        }

        Release(String settings, ClassLoader loader) {
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "release",
                    BootstrapSetup.create(ConfigFactory.parseString(settings)).withClassloader(loader));
            systems.add(system);
            WorkingCopy copy = new WorkingCopy(store, "group");
            copy.open("", List.of());
            kryo = KryoCodec.get(system);
            codec = new StoredEntityCodec(kryo, differences);
            rewriter = new RecordRewriter(copy, codec, kryo, differences);
        }

        Release writing(LongFunction<Object> state) throws KryoSerializationException {
            for (int id = 0; id < COUNT; id++) {
                store.put(
                        keyOf(id),
                        Objects.requireNonNull(codec.encode(
                                "e" + id,
                                new StoredEntity(new EntityRecord(state.apply(id), 7), null, 0),
                                new Output(64, -1))));
            }
            return this;
        }

        /** Stores a state as another version of its class has written it with {@code jackson-json}. */
        Release storing(Class<?> state, String json) throws KryoSerializationException {
            return storing(state.getName(), json);
        }

        Release storing(String manifest, String json) throws KryoSerializationException {
            Output value = new Output(64, -1);
            value.writeVarInt(100, true); // The class id of a delegated value, plus 1.
            value.writeVarInt(31, true);
            value.writeString(manifest);
            value.writeVarInt(json.length(), true);
            value.writeBytes(json.getBytes(StandardCharsets.UTF_8));
            RestingValue bytes = RestingValue.copyOf(value.getBuffer(), 0, value.position(), ClassShapes.NONE);
            StoredEntity entity = new StoredEntity(new EntityRecord(bytes, 7), null, 0);
            store.put(keyOf(0), Objects.requireNonNull(codec.encode("e0", entity, new Output(64, -1))));
            return this;
        }

        Release openingSnapshotOf(Release earlier) {
            kryo.versions().restore(earlier.kryo.versions().toBytes());
            return opening(earlier);
        }

        Release opening(Release earlier) {
            earlier.codec.schemas().forEach(codec::register);
            rewriter.resume(earlier.rewriter.progress());
            return this;
        }

        /** Returns the number of steps. */
        int finish() {
            int count = 0;
            for (; !rewriter.isComplete(); count++) {
                rewriter.step();
            }
            return count;
        }

        EntityRecord record(int id) {
            return Objects.requireNonNull(codec.decode("e" + id, store.get(keyOf(id)), false).record);
        }

        void assertStates(LongFunction<Object> expected) throws KryoSerializationException {
            for (int id = 0; id < COUNT; id++) {
                assertEquals(expected.apply(id), record(id).state(kryo));
                assertEquals(7, record(id).sequenceNr());
            }
        }
    }

    /** One map, which is every store of its provider and every view of these. */
    private static final class MemoryStore implements StoreProvider, KeyValueStore, KeyValueStore.Batch, StoreView {
        private final NavigableMap<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);

        @Override
        public KeyValueStore create(String group) {
            return this;
        }

        @Override
        public KeyValueStore open(String group, String folder, List<StoreFile> files) {
            return this;
        }

        @Override
        public StoreFiles files() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Executor readExecutor() {
            return Runnable::run;
        }

        @Override
        public Executor writeExecutor() {
            return Runnable::run;
        }

        @Override
        public Optional<String> diskShortage() {
            return Optional.empty();
        }

        @Override
        public StoreView view() {
            return this;
        }

        @Override
        public void write(Consumer<Batch> changes) {
            changes.accept(this);
        }

        @Override
        public List<StoreFile> checkpoint(String folder) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void deleteRange(byte[] from, byte[] until) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void scanDescending(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void clip(byte[] from, byte[] until) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Runnable startPurge(List<byte[]> keys) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void put(byte[] key, byte[] value) {
            values.put(key, value);
        }

        @Override
        public void delete(byte[] key) {
            values.remove(key);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return values.get(key);
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            return keys.stream().map(values::get).toList();
        }

        @Override
        public void scan(byte[] from, byte[] until, BiPredicate<byte[], byte[]> visitor) {
            for (var entry : values.subMap(from, until).entrySet()) {
                if (!visitor.test(entry.getKey(), entry.getValue())) {
                    return;
                }
            }
        }

        @Override
        public void close() {}
    }
}
