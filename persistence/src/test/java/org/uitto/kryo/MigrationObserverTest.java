package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;

/** Reads stored values with the releases before, during and after a migration. */
@SuppressWarnings("NullAway") // Fields that are not used yet are null.
final class MigrationObserverTest {
    record Added(int euros, long cents) {}

    record Filling(int euros, long cents) {
        Filling {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @Removed("euros")
    record Cents(long cents) {}

    @SchemaVersion(2)
    record Declared(int euros, long cents) {
        Declared {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @SchemaVersion(value = 2, oldestReadable = 2)
    @Removed("euros")
    record DeclaredCents(long cents) {}

    @SchemaVersion(value = 2, oldestReadable = 3)
    record Invalid() {}

    record City(String city) {}

    record Address(String city, String zip) {}

    record Flat(String zip, City address) {}

    record Moving(String zip, Address address) {
        Moving {
            address = address.zip() == null ? new Address(address.city(), zip) : address;
        }
    }

    record NotMoving(String zip, Address address) {}

    @Removed("zip")
    record Moved(Address address) {}

    static final class Counter {
        final int count;

        Counter(int count) {
            this.count = count;
        }
    }

    record Copying(List<String> names, Counter counter) {
        Copying {
            names = new ArrayList<>(names);
            counter = new Counter(counter.count);
        }
    }

    record Unmarked(int euros, List<Integer> history) {}

    record Appending(int euros, List<Integer> history, boolean isMigrated) {
        Appending {
            if (!isMigrated) {
                history.add(euros);
                isMigrated = true;
            }
        }
    }

    private final List<ActorSystem> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
    }

    @Test
    void aDeclaredVersionIsOldUntilItIsRewrittenAndIsRefusedIfThatReleaseIsSkipped() throws Exception {
        StoredValue old = StoredValue.of(release(Added.class).rest(new Added(0, 7)));
        KryoCodec second = release(Declared.class);
        KryoCodec third = release(DeclaredCents.class);

        StoredValue rewritten = StoredValue.of(old.rewrite(second, new HashSet<>(), new HashSet<>()));

        assertEquals(List.of(Declared.class.getName()), old.otherVersions(second));
        assertEquals(List.of(), rewritten.otherVersions(second));
        assertRefused(rewritten, release(Added.class), "@SchemaVersion");
        assertEquals(new DeclaredCents(7), read(rewritten, third));
        assertRefused(old, third, "oldestReadable = 2");
    }

    @Test
    void aClassMustReadItsOwnVersion() {
        String error = assertThrows(
                        Exception.class, () -> release(Invalid.class).rest(new Invalid()))
                .toString();

        assertTrue(error.contains("@SchemaVersion"), error);
    }

    @Test
    void aValueThatTheConstructorChangesIsOldAlthoughItsSchemaIsNot() throws Exception {
        KryoCodec first = release(Added.class);
        KryoCodec second = release(Filling.class);
        StoredValue old = StoredValue.of(first.rest(new Added(5, 0)));
        StoredValue migrated = StoredValue.of(second.rest(new Filling(5, 0)));

        assertEquals(List.of(Filling.class.getName()), old.otherVersions(second));
        assertEquals(List.of(), migrated.otherVersions(second));

        KryoCodec third = after(second, Cents.class);
        assertRefused(old, third, "Restore the field euros");
        assertEquals(new Cents(500), read(migrated, third));
        assertEquals(new Cents(0), read(StoredValue.of(first.rest(new Added(0, 0))), third));
        assertEquals(new Added(5, 0), read(old, after(second, Added.class)));
    }

    @Test
    void aMigrationIntoANestedRecordCannotBeRemovedTooEarly() throws Exception {
        Flat flat = new Flat("90100", new City("Oulu"));
        StoredValue old = StoredValue.of(release(Flat.class, City.class).rest(flat));
        KryoCodec second = release(Moving.class, Address.class);

        assertEquals(List.of(Address.class.getName(), Moving.class.getName()), old.otherVersions(second));

        KryoCodec third = after(second, Moved.class, Address.class);
        assertRefused(old, third, "Restore the field zip");
        assertRefused(old, after(second, NotMoving.class, Address.class), "Restore the field zip");
        assertEquals(
                new Moved(new Address("Oulu", "90100")), read(StoredValue.of(second.rest(read(old, second))), third));
        assertEquals(flat, read(old, after(second, Flat.class, City.class)));
    }

    @Test
    void aConstructorThatModifiesItsArgumentDoesSoOnce() throws Exception {
        StoredValue old = StoredValue.of(release(Unmarked.class).rest(new Unmarked(5, new ArrayList<>())));

        assertEquals(new Appending(5, List.of(5), true), read(old, release(Appending.class)));
    }

    @Test
    void aDefensiveCopyIsNoMigration() throws Exception {
        KryoCodec codec = release(Copying.class, Counter.class);

        assertEquals(
                List.of(),
                StoredValue.of(codec.rest(new Copying(List.of("a"), new Counter(1))))
                        .otherVersions(codec));
    }

    record Euros(int euros) {}

    record Validating(int euros, long cents) {
        Validating {
            Objects.checkIndex(euros, 1_000);
        }
    }

    @Test
    void aConstructorThatOnlyValidatesHasLostItsMigration() throws Exception {
        StoredValue old = StoredValue.of(release(Euros.class).rest(new Euros(5)));
        KryoCodec second = release(Filling.class);
        read(old, second);

        assertRefused(old, after(second, Validating.class), "Restore the field euros");
    }

    enum Plain {
        OPEN
    }

    enum Reusing {
        OPEN,
        @Formerly("OPEN")
        ACTIVE
    }

    enum Unannotated {
        OPEN,
        ACTIVE
    }

    @Test
    void aConstantWhoseNameWasReusedKeepsItsFormerName() throws Exception {
        StoredValue old = StoredValue.of(release(Plain.class).rest(Plain.OPEN));
        KryoCodec second = release(Reusing.class);
        assertEquals(Reusing.ACTIVE, read(old, second));

        KryoCodec third = after(second, Unannotated.class);

        assertRefused(old, third, "Keep @Formerly(\"OPEN\") on ACTIVE");
        assertThrows(KryoSerializationException.class, () -> third.rest(Unannotated.OPEN));
        assertEquals(Plain.OPEN, read(old, after(second, Plain.class)));
    }

    @Test
    void aConstantOfTheFifthReleaseKeepsItsMeaning() throws Exception {
        KryoCodec plain = release(Plain.class);
        RestingValue value = plain.rest(Plain.OPEN);
        byte[] bytes = new byte[value.lengthBytes()];
        value.copyTo(bytes, 0);
        StoredValue old = StoredValue.ofRemaining(
                new Input(bytes),
                ClassShapes.of(List.of(new ClassSchema(2000, ClassSchema.Form.CONSTANT, List.of(), List.of()))));

        assertEquals(Reusing.OPEN, read(old, release(Reusing.class)));
        assertEquals(Plain.OPEN, read(old, plain));
        assertRefused(old, after(plain, Reusing.class), "Give the new constant another name");
    }

    @Test
    void whatAMemberImportsAppliesToItsStreamsButNotToItsReplicas() throws Exception {
        assertOnlyStreamsRefuse(new Euros(5), Filling.class, new Cents(0), "Restore the field euros");
        assertOnlyStreamsRefuse(new Added(5, 0), Filling.class, new Cents(0), "Restore the field euros");
        assertOnlyStreamsRefuse(Plain.OPEN, Reusing.class, Unannotated.OPEN, "Keep @Formerly");
    }

    private void assertOnlyStreamsRefuse(Object written, Class<?> migrating, Object unmigrated, String remedy)
            throws Exception {
        StoredValue old = StoredValue.of(release(written.getClass()).rest(written));
        KryoCodec peer = release(migrating);
        read(old, peer);
        KryoCodec member = release(unmigrated.getClass());
        member.versions().exchange().importFrom(peer.versions().exchange().export(), true);
        VersionListener stream = new VersionListener() {

            @Override
            public void onOtherVersion(String className, boolean isNewer) {}

            @Override
            public boolean usesImportedVersions() {
                return true;
            }
        };

        for (int i = 0; i < 2; i++) { // Both readers use the same serializers, which cache their checks.
            assertEquals(unmigrated, read(old, member));
            String error = "" + assertThrows(KryoSerializationException.class, () -> old.value(member, stream));
            assertTrue(error.contains(remedy), error);
        }
    }

    private static Object read(StoredValue value, KryoCodec codec) throws KryoSerializationException {
        return value.value(codec, new VersionDifferences());
    }

    private static void assertRefused(StoredValue value, KryoCodec codec, String remedy) {
        String error = assertThrows(KryoSerializationException.class, () -> read(value, codec))
                .getMessage();
        assertTrue(error.contains(remedy), error);
    }

    /** Returns a release that has restored a snapshot of {@code earlier}. */
    private KryoCodec after(KryoCodec earlier, Class<?>... classes) {
        KryoCodec codec = release(classes);
        codec.versions().restore(earlier.versions().toBytes());
        return codec;
    }

    private KryoCodec release(Class<?>... classes) {
        Map<String, Integer> ids = new HashMap<>();
        for (Class<?> type : classes) {
            ids.put("uitto.kryo.registrations.\"" + type.getName() + "\"", 2000 + ids.size());
        }
        ActorSystem system = ActorSystem.create("release", ConfigFactory.parseMap(ids));
        systems.add(system);
        return KryoCodec.get(system);
    }

    @Removed("euros")
    @NotMigrated("euros")
    record Unrelated(long cents) {}

    @Removed("euros")
    static final class MutableCents {
        long cents;
    }

    @Removed("euros")
    record Empty() {}

    @Removed("euros")
    record Announced(int euros, long cents) {}

    private static KryoCodec upgraded(KryoCodec codec) {
        codec.versions().removals().onUpgradedGroup();
        return codec;
    }

    @Test
    void aRemovalNextToANewFieldNeedsADeclaration() throws Exception {
        KryoCodec first = release(Euros.class);
        StoredValue old = StoredValue.of(first.rest(new Euros(5)));
        KryoCodec third = upgraded(release(Cents.class));
        KryoCodec client = release(Cents.class);
        client.versions()
                .exchange()
                .importFrom(upgraded(first).versions().exchange().export(), false);

        for (KryoCodec reader : List.of(third, client, upgraded(release(MutableCents.class)))) {
            assertRefused(old, reader, "@NotMigrated(\"euros\")");
        }
        assertEquals(new Cents(0), read(StoredValue.of(first.rest(new Euros(0))), third));
        assertEquals(new Unrelated(0), read(old, upgraded(release(Unrelated.class))));
    }

    @Test
    void aFieldThatWasAddedButNeverFilledKeepsItsSource() throws Exception {
        KryoCodec second = release(Added.class);
        Object converted = read(StoredValue.of(release(Euros.class).rest(new Euros(5))), second);
        KryoCodec third = upgraded(after(second, Cents.class));

        assertRefused(StoredValue.of(second.rest(converted)), third, "may have been skipped");
        assertEquals(new Cents(500), read(StoredValue.of(second.rest(new Added(5, 500))), third));
    }

    @Test
    void aSkippedMigrationIntoANestedRecordIsRefused() throws Exception {
        StoredValue old = StoredValue.of(release(Flat.class, City.class).rest(new Flat("90100", new City("Oulu"))));

        assertRefused(old, upgraded(release(Moved.class, Address.class)), "newer field zip of");
    }

    @Test
    void aRemovalBeforeTheAdditionOrBeforeTheUpgradeNeedsNoDeclaration() throws Exception {
        StoredValue old = StoredValue.of(release(Euros.class).rest(new Euros(5)));
        KryoCodec removing = upgraded(release(Empty.class));
        KryoCodec beforeUpgrade = release(Cents.class);
        beforeUpgrade.versions().removals().onOlderGroup();

        assertEquals(new Empty(), read(old, removing));
        assertEquals(new Cents(0), read(old, upgraded(after(removing, Cents.class))));
        assertEquals(new Cents(0), read(old, upgraded(after(beforeUpgrade, Cents.class))));
    }

    @Test
    void aStoredFactAcceptsARemovalFromBeforeVersion6() throws Exception {
        StoredValue old = StoredValue.of(release(Euros.class).rest(new Euros(5)));
        KryoCodec codec = upgraded(release(Cents.class));

        codec.versions()
                .restore(HexFormat.of().parseHex("01212041434345505445445f52454d4f56414c2032303030206575726ff3"));

        assertEquals(new Cents(0), read(old, codec));
        assertRefused(old, upgraded(release(Cents.class)), "may have been skipped");
    }

    @Test
    void beforeTheUpgradeALoggedStateGetsADefaultOnlyIfTheRemovalIsNotRecorded() throws Exception {
        KryoCodec removing = release(Cents.class);
        removing.versions().removals().onOlderGroup();
        StoredValue newer = StoredValue.of(removing.rest(new Cents(500)));
        KryoCodec withoutFacts = release(Added.class);
        KryoCodec withFacts = after(removing, Added.class);
        withoutFacts.versions().removals().onOlderGroup();
        withFacts.versions().removals().onOlderGroup();

        VersionListener asState = new VersionDifferences();
        assertEquals(new Added(0, 500), newer.value(withoutFacts, asState));
        assertThrows(KryoSerializationException.class, () -> newer.value(withFacts, asState));
    }

    @Test
    void aValueGetsTheDefaultOfARemovedFieldOnlyIfItsClassDeclaresThat() throws Exception {
        StoredValue newer = StoredValue.of(release(Cents.class).rest(new Cents(500)));
        KryoCodec older = release(Added.class);
        KryoCodec announced = release(Announced.class);

        VersionListener asState = new VersionDifferences();
        String error = assertThrows(KryoSerializationException.class, () -> newer.value(older, asState))
                .getMessage();
        assertTrue(error.contains("accept its default with @Removed(\"euros\")"), error);
        assertThrows(KryoSerializationException.class, () -> newer.value(older), "As a command");
        assertEquals(new Announced(0, 500), newer.value(announced, asState));
        assertEquals(new Added(5, 1), read(StoredValue.of(announced.rest(new Announced(5, 1))), older));
    }

    private static KryoCodec current(KryoCodec codec) {
        codec.versions().rules().onGroup(false);
        return upgraded(codec);
    }

    /** Returns a release that has restored a snapshot which it had taken from data of Uitto 0.8. */
    private KryoCodec updated(KryoCodec before, Class<?> type) {
        before.versions().rules().onGroup(true);
        return current(after(before, type));
    }

    @Test
    void aConstructorMustDeclareThatItComputesAStoredField() throws Exception {
        KryoCodec first = release(Added.class);
        StoredValue old = StoredValue.of(first.rest(new Added(5, 0)));
        KryoCodec undeclared = current(release(Filling.class));

        assertRefused(old, undeclared, "computes the stored cents again from euros");
        assertEquals(new Filling(5, 7), read(StoredValue.of(first.rest(new Added(5, 7))), undeclared));
        assertEquals(new Filling(5, 500), old.value(undeclared), "As a command");
        assertEquals(new Added(5, 0), read(old, current(after(undeclared, Added.class))), "After the rollback");
        assertEquals(
                new Filling(5, 500), read(StoredValue.of(release(Euros.class).rest(new Euros(5))), undeclared));
        assertEquals(new Declared(5, 500), read(old, current(release(Declared.class))));
        assertEquals(new Filling(5, 500), read(old, updated(release(Filling.class), Filling.class)));
        assertRefused(old, updated(first, Filling.class), "@SchemaVersion(2)");
    }

    record Scaling(int euros, long cents) {
        Scaling {
            cents *= 100;
        }
    }

    record User(String id, String name, List<String> tags, int limit) {}

    record NormalizedUser(String id, String name, List<String> tags, int limit) {
        NormalizedUser {
            Objects.requireNonNull(id);
            name = name.trim();
            tags = orEmpty(tags);
            limit = limit == 0 ? 100 : limit;
        }

        private static List<String> orEmpty(List<String> list) {
            return list == null ? List.of() : List.copyOf(list);
        }
    }

    @Test
    void aConstructorMayNormalizeAFieldIfThatHasOneResult() throws Exception {
        User user = new User("1", " Ann ", null, 0);
        StoredValue old = StoredValue.of(release(User.class).rest(user));
        KryoCodec normalizing = current(release(NormalizedUser.class));

        assertEquals(new NormalizedUser("1", "Ann", List.of(), 100), read(old, normalizing));
        assertEquals(user, read(old, current(after(normalizing, User.class))));
        assertRefused(
                StoredValue.of(release(Added.class).rest(new Added(0, 5))),
                current(release(Scaling.class)),
                "stored cents each time");
    }

    @SchemaVersion(2)
    @Removed("euros")
    record Skipping(long cents) {}

    @SchemaVersion(2)
    @Removed("euros")
    @NotMigrated("euros")
    record NotSkipping(long cents) {}

    @Test
    void aValueInARemovedFieldMustNotHaveALowerVersion() throws Exception {
        KryoCodec first = release(Added.class);
        StoredValue old = StoredValue.of(first.rest(new Added(5, 0)));
        KryoCodec third = current(release(Skipping.class));

        assertRefused(old, third, "a value in the removed field euros");
        assertEquals(1, third.incompatibilities(old.shapes().all()).size());
        assertEquals(new Skipping(7), read(StoredValue.of(first.rest(new Added(0, 7))), third));
        assertEquals(new NotSkipping(0), read(old, current(release(NotSkipping.class))));
        assertEquals(new Skipping(0), read(old, updated(release(Skipping.class), Skipping.class)));
    }

    @SchemaVersion(2)
    record Forgetting(int euros, long cents) {
        Forgetting {
            euros = Math.abs(euros);
        }
    }

    @SchemaVersion(2)
    @NotMigrated("euros")
    record RolledBack(int euros, long cents) {}

    @SchemaVersion(3)
    record DeclaredAgain(int euros, long cents) {
        DeclaredAgain {
            cents = cents == 0 ? euros * 100L : cents;
        }
    }

    @Test
    void aMigrationNeedsTheNextVersionAfterARollbackThatKeptItsVersion() throws Exception {
        KryoCodec second = current(release(Declared.class));
        read(StoredValue.of(release(Added.class).rest(new Added(5, 0))), second);
        KryoCodec rollback = current(after(second, RolledBack.class));
        StoredValue unfilled = StoredValue.of(rollback.rest(new RolledBack(7, 0)));

        assertRefused(unfilled, current(after(rollback, Declared.class)), "@SchemaVersion(3)");
        assertEquals(new DeclaredAgain(7, 700), read(unfilled, current(after(rollback, DeclaredAgain.class))));
    }

    @Test
    void aFieldThatAnEarlierReleaseHasFilledNeedsThatCode() throws Exception {
        for (Record value : List.of(new Added(5, 0), new Euros(5))) {
            StoredValue old = StoredValue.of(release(value.getClass()).rest(value));
            KryoCodec second = current(release(Declared.class));
            read(old, second);
            KryoCodec client = release(Forgetting.class);
            client.versions().exchange().importFrom(second.versions().exchange().export(), false);

            assertRefused(old, current(after(second, Forgetting.class)), "@NotMigrated(\"euros\")");
            assertRefused(old, client, "@NotMigrated(\"euros\")");
            assertEquals(new RolledBack(5, 0), read(old, current(after(second, RolledBack.class))));
            assertEquals(new Added(5, 0), read(old, current(after(second, Added.class))));
            assertEquals(new Forgetting(5, 0), read(old, updated(after(second, Forgetting.class), Forgetting.class)));
        }
    }

    record Stamped(int euros, long cents) {
        Stamped {
            cents = cents == 0 ? System.currentTimeMillis() : cents;
        }
    }

    record Identified(int euros, UUID id) {
        Identified {
            id = id == null ? UUID.randomUUID() : id;
        }
    }

    record LazilyIdentified(int euros, UUID id) {
        @Override
        public UUID id() {
            return id == null ? UUID.randomUUID() : id;
        }
    }

    record Counting(int euros, Set<Counter> counters) {
        Counting {
            counters = counters == null
                    ? new HashSet<>(
                            IntStream.range(0, 20).mapToObj(Counter::new).toList())
                    : counters;
        }
    }

    @Test
    void aConstructorThatGivesStoredDataAnotherValueEachTimeIsRefused() throws Exception {
        StoredValue lacking = StoredValue.of(release(Euros.class).rest(new Euros(5)));
        KryoCodec added = release(Added.class);
        KryoCodec stamping = release(Stamped.class);

        assertRefused(lacking, stamping, "two values for " + Stamped.class.getName() + ".cents");
        assertRefused(StoredValue.of(added.rest(List.of(new Added(5, 0)))), stamping, "two values");
        assertRefused(lacking, release(Identified.class), "two values");
        assertRefused(lacking, release(LazilyIdentified.class), "two values");
        assertEquals(new Stamped(5, 7), read(StoredValue.of(added.rest(new Added(5, 7))), stamping));
        assertEquals(5, ((Stamped) lacking.value(stamping)).euros(), "As a command");
    }

    @Test
    void aDefaultWhoseBytesVaryIsAccepted() throws Exception {
        StoredValue lacking = StoredValue.of(release(Euros.class).rest(new Euros(5)));

        assertEquals(
                20,
                ((Counting) read(lacking, release(Counting.class, Counter.class)))
                        .counters()
                        .size());
    }

    interface Place {}

    record Town(String city) implements Place {}

    record Street(String city, String zip) implements Place {}

    record Resident(String zip, Place place) {}

    @Removed("zip")
    record Relocated(Place place) {}

    @Test
    void aSkippedMigrationAcrossAnInterfaceIsRefused() throws Exception {
        StoredValue old =
                StoredValue.of(release(Resident.class, Town.class).rest(new Resident("90100", new Town("Oulu"))));

        assertRefused(old, upgraded(release(Relocated.class, Street.class)), "newer field zip of");
        assertEquals(new Relocated(new Town("Oulu")), read(old, upgraded(release(Relocated.class, Town.class))));
    }

    @Test
    void readingAnOldEventMakesNoStateUnreadable() throws Exception {
        StoredValue state = StoredValue.of(release(Added.class).rest(new Added(5, 0)));
        KryoCodec third = upgraded(release(Cents.class));

        read(StoredValue.of(release(Euros.class).rest(new Euros(0))), third);

        assertEquals(new Cents(0), read(state, third));
    }
}
