package org.uitto.entity.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.References.OnDelete.CASCADE;
import static org.uitto.entity.References.OnDelete.CLEAR;
import static org.uitto.entity.records.TableCluster.TIMEOUT;

import java.time.Duration;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Indexed;
import org.uitto.entity.Key;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.View;
import org.uitto.entity.internal.table.TableModel;
import org.uitto.entity.records.Petclinic.Owner;
import org.uitto.entity.records.Petclinic.Pet;
import org.uitto.entity.records.Petclinic.PetType;
import org.uitto.entity.records.Petclinic.Specialty;
import org.uitto.entity.records.Petclinic.Vet;
import org.uitto.entity.records.Petclinic.Visit;
import org.uitto.entity.records.TableCluster.Release;
import org.uitto.kryo.Formerly;
import org.uitto.replicated.ReplicationException.BrokenReference;
import org.uitto.replicated.ReplicationException.DuplicateKey;
import org.uitto.testkit.entity.EntityTestKit;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

class TablesTest {
    private static final LocalDate DAY = LocalDate.of(2027, 1, 9);
    private static final Owner ANNA = new Owner("Anna", "Davis", "Anna@example.com");
    private static final Owner BERT = new Owner("Albert", "Davis", "bert@example.com");

    enum Size {
        SMALL,
        LARGE
    }

    @Table("Articles")
    record Item(
            @UniqueKey(with = "number") String shop,
            Optional<Long> number,
            @Indexed @Nullable Size size,
            @Indexed List<String> tags,

            @References(to = Item.class, onDelete = CLEAR) @Nullable
            UUID successor) {
        static final View<Item, Done> BY_TAG_COUNT =
                View.of(Tables.keyOf(Item.class), "tags", 1, (_, item) -> List.of(View.row(Key.of(item.tags.size()))));
    }

    @Table
    record Folder(
            @References(to = Folder.class, onDelete = CASCADE)
            Optional<String> parentId,

            @References(to = Folder.class) Optional<String> linkId) {}

    @Table
    @SuppressWarnings("UnicodeInCode") // The name of a view allows only ASCII.
    record Memo(
            @Indexed(then = "päivä") int rank,
            LocalDate päivä,
            @References(to = Folder.class, onDelete = CLEAR) Optional<String> folderId,
            String text) {}

    private static TableCluster clinic(boolean isOnDisk) {
        TableCluster cluster = new TableCluster(1, 1, TableCluster.store(isOnDisk), Release.of(Petclinic.tables()));
        cluster.join(cluster.records(Owner.class).create("anna", ANNA));
        cluster.join(cluster.records(PetType.class).create("1", new PetType("cat")));
        cluster.join(cluster.records(Pet.class).create("leo", new Pet("Leo", 1, "anna")));
        return cluster;
    }

    private static <T> void createMany(TableCluster cluster, Class<T> table, int count, IntFunction<T> values) {
        for (int start = 0; start < count; start += 500) {
            int first = start;
            cluster.transactions().run(tx -> {
                for (int i = first; i < Math.min(count, first + 500); i++) {
                    tx.create(table, "r" + i, values.apply(i));
                }
                return true;
            });
        }
    }

    private static int count(TableCluster cluster, Class<?> table) {
        return cluster.join(ClusterSharding.get(cluster.client()).count(Tables.keyOf(table), TIMEOUT));
    }

    private static void assertRefused(String text, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).toString();
        assertTrue(message.contains(text), message);
    }

    @Tag("thorough")
    @Test
    void annotationsDeclareIndexesAndUniqueKeys() {
        EntityTestKit.ofTables(Item.class).seeds(1, 1).check(run -> {
            Records<Item> items = run.records(Item.class);
            Item first = new Item("Oulu", Optional.of(1L), Size.SMALL, List.of("a", "b", "a"), null);
            Item second = new Item("Oulu", Optional.empty(), null, List.of("b"), null);
            UUID id = new UUID(0, 1);
            run.await(items.create(id.toString(), first));
            run.await(items.create("2", second));
            run.await(items.create("3", new Item("Oulu", Optional.empty(), Size.LARGE, List.of(), id)));

            assertEquals(Optional.of(first), run.await(items.findBy(Item::shop, "Oulu", 1)));
            assertEquals(Optional.empty(), run.await(items.findBy(Item::shop, "Oulu", Optional.empty())));
            assertEquals(Map.of(id.toString(), first), run.await(items.listBy(Item::size, Size.SMALL)));
            assertEquals(Map.of("2", second), run.await(items.listBy(Item::size, null)));
            assertEquals(3, run.await(items.list(items.query(Item::size))).size());
            assertEquals(
                    2,
                    run.await(items.listBy(Tables.field(Item.class, "tags"), "b"))
                            .size());
            assertEquals(1, run.await(items.query(Item::tags).prefix("a").count(TIMEOUT)));
            assertEquals(3, run.rows(Item.BY_TAG_COUNT).size());
            assertEquals(Optional.of(first), run.transact(tx -> tx.findBy(Item::shop, "Oulu", 1L)));
            assertEquals(
                    Set.of("3"),
                    Set.copyOf(
                            run.transact(tx -> tx.listBy(Item::successor, id)).keySet()));
            assertEquals(
                    "shop.number",
                    assertThrows(DuplicateKey.class, () -> run.transact(tx -> tx.create(Item.class, "4", first)))
                            .constraint());

            assertTrue(run.await(items.delete(id.toString())));
            assertEquals(2, run.await(items.listBy(Item::successor, null)).size());

            assertRefused("not a lambda", () -> items.query(item -> item.size()));
            assertRefused("not a lambda", () -> items.query(Item::toString));
            assertRefused("Item.shop has no index", () -> items.query(Item::shop));
            assertRefused("starts no unique key", () -> items.findBy(Item::size, Size.SMALL));
            assertRefused("compared with a java.lang.String", () -> items.listBy(Item::size, "SMALL"));
            assertRefused("compared with a java.lang.String", () -> items.findBy(Item::shop, "Oulu", "1"));
            assertRefused("needs a value for each", () -> items.findBy(Item::shop, "Oulu"));
            assertRefused("is no table", () -> run.records(String.class));
        });
        assertEquals(
                Item.class,
                TableModel.named("Articles", getClass().getClassLoader())
                        .orElseThrow()
                        .type());
    }

    @Table
    record UnknownField(@Indexed(then = "nmae") String name) {}

    @Table
    record NoKeyPart(@Indexed Owner owner) {}

    @Table
    record NoParent(@References(to = String.class) String id) {}

    @Table
    record NoId(@References(to = Owner.class) double id) {}

    @Table
    record ClearedPrimitive(
            @References(to = Owner.class, onDelete = CLEAR) long id) {}

    @Table
    record UniqueSet(@UniqueKey Set<String> names) {}

    @Table("Folder")
    record OtherFolder() {}

    @Table
    @Formerly("org.example.Before")
    record Renamed() {}

    @Table
    static final class NoRecord {}

    @Table
    record Unserializable(StringBuilder text, ProcessBuilder process) {}

    @Test
    void invalidDeclarationsAreRefusedAtTheStart() {
        var system = World.ofSeed(1).boot(SimulationConfig.defaults()).system();

        Map.of(
                        UnknownField.class, "no field \"nmae\"",
                        NoKeyPart.class, "cannot be part of a key",
                        NoParent.class, "which is no table",
                        NoId.class, "cannot be a reference",
                        ClearedPrimitive.class, "CLEAR cannot empty it",
                        UniqueSet.class, "is a collection",
                        Renamed.class, "would lose its records",
                        NoRecord.class, "must be a record",
                        Pet.class, "needs the table PetType")
                .forEach((table, text) -> assertRefused(text, () -> Tables.entities(system, table)));
        assertRefused("both named Folder", () -> Tables.entities(system, Folder.class, OtherFolder.class));
        assertThrows(ConfigurationException.class, () -> Tables.entities(system, Unserializable.class));
        var _ = Tables.entities(system, Specialty.class);
        assertRefused("was declared without it", () -> Tables.entities(system, Specialty.class, Vet.class));
        assertThrows(
                ConfigurationException.class,
                () -> new TableCluster(1, 1, "uitto.entities.shared-log = none", Release.of(Petclinic.tables())));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noWriteLeavesAnOrphan(boolean isOnDisk) {
        TableCluster cluster = clinic(isOnDisk);
        Records<Pet> pets = cluster.records(Pet.class);
        ClusterSharding sharding = ClusterSharding.get(cluster.client());
        var anna = sharding.entityRefFor(Tables.keyOf(Owner.class), "anna");

        BrokenReference missing = cluster.fails(
                BrokenReference.class,
                "Pet \"max\" would refer to the missing Owner \"bert\"",
                pets.create("max", new Pet("Max", 1, "bert")));
        assertEquals("Pet.ownerId", missing.reference());
        cluster.fails(BrokenReference.class, "PetType \"2\"", pets.put("leo", new Pet("Leo", 2, "anna")));
        cluster.fails(
                BrokenReference.class,
                "Owner \"\"",
                pets.withIdempotencyKey("key").update("leo", _ -> new Pet("Leo", 1, "")));
        cluster.fails(
                BrokenReference.class,
                "still refers to PetType",
                cluster.records(PetType.class).delete("1"));
        cluster.fails(BrokenReference.class, "Pet \"leo\" still refers to Owner", anna.delete(TIMEOUT));
        var owners = cluster.nodes.typeOnRunningNode(Tables.keyOf(Owner.class));
        cluster.fails(
                BrokenReference.class,
                "still refers",
                owners.erasure().erase(Tables.keyOf(Owner.class), "anna", TIMEOUT));
        var repairs = cluster.nodes.typeOnRunningNode(Tables.keyOf(Pet.class)).repairs();
        Optional<String> json = Optional.of("{\"name\":\"Leo\",\"typeId\":1,\"ownerId\":\"bert\"}");
        cluster.fails(
                RuntimeException.class,
                "Broken reference",
                repairs.repair("leo", json, Optional.empty())
                        .thenCompose(preview -> repairs.repair("leo", json, Optional.of(preview.code()))));
        assertEquals(Map.of("leo", new Pet("Leo", 1, "anna")), cluster.join(pets.all()));
        assertEquals(
                Optional.of(ANNA), cluster.join(cluster.records(Owner.class).findBy(Owner::email, "anna@EXAMPLE.com")));

        cluster.transactions().run(tx -> {
            tx.create(Pet.class, "max", new Pet("Max", 1, "bert"));
            tx.delete(PetType.class, "1");
            tx.put(PetType.class, "1", new PetType("dog"));
            return tx.create(Owner.class, "bert", BERT);
        });
        assertEquals(
                Set.of("max"), cluster.join(pets.listBy(Pet::ownerId, "bert")).keySet());
        assertEquals(
                List.of(BERT, ANNA),
                List.copyOf(cluster.join(cluster.records(Owner.class).listBy(Owner::lastName, "Davis"))
                        .values()));
    }

    @Tag("thorough")
    @Test
    void deleteCascadesAndClearsInOneTransaction() {
        TableCluster cluster = clinic(false);
        Records<Owner> once = cluster.records(Owner.class).withIdempotencyKey("key");
        cluster.transactions().run(tx -> {
            tx.create(Specialty.class, "eyes", new Specialty("Eyes"));
            tx.create(Specialty.class, "ears", new Specialty("Ears"));
            tx.create(Vet.class, "carl", new Vet("Carl", Set.of("eyes", "ears")));
            tx.create(Visit.class, "first", new Visit(DAY, "leo", Optional.of("carl")));
            return tx.delete(Specialty.class, "eyes");
        });
        assertEquals(
                Optional.of(new Vet("Carl", Set.of("ears"))),
                cluster.join(cluster.records(Vet.class).get("carl")));

        assertTrue(cluster.join(cluster.records(Vet.class).delete("carl")));
        assertEquals(
                Map.of("first", new Visit(DAY, "leo", Optional.empty())),
                cluster.join(cluster.records(Visit.class).all()));

        assertTrue(cluster.join(once.delete("anna")));
        assertEquals(List.of(0, 0), List.of(count(cluster, Pet.class), count(cluster, Visit.class)));
        cluster.join(cluster.records(Owner.class).create("anna", ANNA));
        assertTrue(cluster.join(once.delete("anna")));
        assertEquals(1, count(cluster, Owner.class));
        assertFalse(cluster.join(once.delete("bert")));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeCascadeIsRefusedAndFinishesInBatchesAfterACrash(boolean isOnDisk) {
        TableCluster cluster = clinic(isOnDisk);
        Records<Owner> owners = cluster.records(Owner.class);
        createMany(cluster, Pet.class, 600, i -> new Pet("Pet " + i, 1, "anna"));
        createMany(
                cluster, Visit.class, 10_000, i -> new Visit(DAY, i < 6_000 ? "leo" : "r" + i % 600, Optional.empty()));

        cluster.fails(IllegalStateException.class, "Records.deleteInBatches", owners.delete("anna"));
        assertEquals(10_000, count(cluster, Visit.class));

        CompletableFuture<Boolean> first = owners.deleteInBatches("anna").toCompletableFuture();
        while (count(cluster, Visit.class) > 7_000) {
            assertFalse(first.isDone());
        }
        first.cancel(false);
        cluster.deployEverywhere(Release.of(Petclinic.tables()));
        Set<String> petIds = cluster.join(cluster.records(Pet.class).all()).keySet();
        Map<String, Visit> visits = cluster.join(cluster.records(Visit.class).all());
        assertFalse(visits.isEmpty());
        assertEquals(
                visits.size(),
                cluster.join(cluster.records(Visit.class).query(Visit::petId).count(Duration.ofMinutes(2))));
        assertTrue(visits.values().stream().allMatch(visit -> petIds.contains(visit.petId())));

        assertTrue(cluster.join(cluster.records(Owner.class).deleteInBatches("anna")));
        assertEquals(
                List.of(0, 0, 0),
                List.of(count(cluster, Owner.class), count(cluster, Pet.class), count(cluster, Visit.class)));
        assertFalse(cluster.join(cluster.records(Owner.class).deleteInBatches("anna")));
    }

    @Tag("thorough")
    @Test
    void batchesHandleLongChainsCyclesAndRestrictions() {
        TableCluster cluster = new TableCluster(1, 1, "", Release.of(Folder.class));
        Records<Folder> folders = cluster.records(Folder.class);
        // Each is inside the one before it, and every other one is in a cycle with its child.
        createMany(
                cluster,
                Folder.class,
                1_500,
                i -> new Folder(
                        Optional.of("r" + (i - 1)).filter(_ -> i > 0),
                        Optional.of("r" + (i + 1)).filter(_ -> i % 2 == 0)));
        cluster.join(folders.create("outside", new Folder(Optional.empty(), Optional.of("r3"))));

        cluster.fails(IllegalStateException.class, "Records.deleteInBatches", folders.delete("r0"));
        cluster.fails(BrokenReference.class, "\"outside\" still refers to", folders.deleteInBatches("r0"));
        cluster.join(folders.delete("outside"));
        cluster.join(folders.put("r0", new Folder(Optional.empty(), Optional.of("r1499"))));
        cluster.fails(IllegalStateException.class, "one of 1500 records", folders.deleteInBatches("r0"));
        assertEquals(1_500, count(cluster, Folder.class));

        cluster.join(folders.put("r0", new Folder(Optional.empty(), Optional.empty())));
        assertTrue(cluster.join(folders.deleteInBatches("r0")));
        assertEquals(0, count(cluster, Folder.class));
    }

    @Tag("thorough")
    @Test
    void anIndexedFieldMayHaveAnyName() {
        TableCluster cluster = new TableCluster(1, 1, "", Release.of(Folder.class, Memo.class));
        cluster.join(cluster.records(Memo.class).create("a", new Memo(1, DAY, Optional.empty(), "")));
        var query = cluster.records(Memo.class).query(Memo::rank);

        assertEquals(
                "by.rank.p_iv_-" + HexFormat.of().toHexDigits("by.rank.päivä".hashCode()),
                query.view().name());
        assertEquals(
                "a",
                cluster.transactions()
                        .run(tx -> tx.page(Memo.class, query.prefix(1, DAY), 5, Optional.empty()))
                        .rows()
                        .getFirst()
                        .entityId());
    }

    @Tag("thorough")
    @Test
    void batchesClearRecordsThatTogetherExceedALogEntry() {
        TableCluster cluster = new TableCluster(1, 1, "", Release.of(Folder.class, Memo.class));
        Records<Memo> memos = cluster.records(Memo.class);
        cluster.join(cluster.records(Folder.class).create("old", new Folder(Optional.empty(), Optional.empty())));
        for (int i = 0; i < 10; i++) {
            cluster.join(memos.create("m" + i, new Memo(i, DAY, Optional.of("old"), "x".repeat(1 << 20))));
        }

        cluster.fails(
                RuntimeException.class,
                "Records.deleteInBatches",
                cluster.records(Folder.class).delete("old"));
        assertTrue(cluster.join(cluster.records(Folder.class).deleteInBatches("old")));
        assertEquals(
                10,
                cluster.join(memos.query(Memo::folderId).prefix((Object) null).count(TIMEOUT)));
    }

    @Tag("thorough")
    @Test
    void aCascadeDoesNotOverwriteACommandToAChild() {
        TableCluster cluster = clinic(false);
        cluster.join(cluster.records(Owner.class).create("bert", BERT));
        Pet sold = new Pet("Leo", 1, "bert");

        assertThrows(
                IllegalStateException.class,
                () -> cluster.transactions().run(tx -> {
                    tx.tell(
                            tx.entityRefFor(Tables.keyOf(Pet.class), "leo"),
                            new RecordCommand.Replace<>(
                                    RecordCommand.Replace.ANY_VERSION,
                                    Optional.empty(),
                                    sold,
                                    cluster.client().ignoreRef()));
                    return tx.delete(Owner.class, "anna");
                }));
        assertEquals(1, count(cluster, Pet.class));
    }

    @Tag("thorough")
    @Test
    void batchesSpareAChildThatHasGotAnotherParent() {
        TableCluster cluster = clinic(false);
        cluster.join(cluster.records(Owner.class).create("bert", BERT));
        cluster.join(cluster.records(Pet.class).create("max", new Pet("Max", 1, "anna")));
        createMany(cluster, Visit.class, 5_010, i -> new Visit(DAY, i < 5_000 ? "leo" : "max", Optional.empty()));

        var deletion = cluster.records(Owner.class).deleteInBatches("anna");
        while (count(cluster, Visit.class) == 5_010) {
            assertFalse(deletion.toCompletableFuture().isDone());
        }
        cluster.join(cluster.records(Pet.class).update("max", _ -> new Pet("Max", 1, "bert")));

        assertTrue(cluster.join(deletion));
        assertEquals(List.of(1, 10), List.of(count(cluster, Pet.class), count(cluster, Visit.class)));
    }
}
