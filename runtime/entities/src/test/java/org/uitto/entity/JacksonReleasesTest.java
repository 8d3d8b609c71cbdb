package org.uitto.entity;

import static org.awaitility.Awaitility.waitAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoggedLines;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.jackson.JacksonVersionCheck;
import org.uitto.log.NodeId;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.role.GroupStatus;

/** Changes the properties of a Jackson class between releases. */
@Tag("thorough")
class JacksonReleasesTest extends JacksonReleasesFixture {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final EntityTypeKey<Put> KEY = EntityTypeKey.create(Put.class, "Account");
    private static final String CREDIT = "record Account(long credit) {}";

    /** Version 2 has the same property with another unit, so only the manifest shows the change. */
    private static final String IN_CENTS = """
            record Account(long credit) {
                public static class Migration extends org.apache.pekko.serialization.jackson.JacksonMigration {
                    public int currentVersion() { return 2; }
                    public JsonNode transform(int from, JsonNode json) {
                        return ((ObjectNode) json).put("credit", 100 * json.get("credit").asLong());
                    }
                }
            }""";

    /** Only reads if {@code json} is empty. */
    record Put(String json, ActorRef<String> replyTo) implements KryoSerializable {}

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString(
                    "uitto.log.snapshot-store = uitto.snapshot-store\nuitto.comparison.interval = off\npekko.actor.serialization-bindings.Account = jackson-cbor"),
            "a",
            "b",
            "c");
    /** Whether the events are the states. Otherwise only snapshots have the class. */
    private boolean storesStates = true;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aRenamedPropertyStopsTheRolloutUnlessItHasAnAlias() {
        startWithCredit();

        deploy("c", "record Account(long balance) {}");
        waitAtMost(TIMEOUT).until(() -> reasons().toString(), text -> text.contains("Account.credit no longer exists"));

        deploy("c", "record Account(@JsonAlias(\"credit\") long balance) {}");
        assertEquals("Account[balance=500]", readFromCanary());
    }

    @ParameterizedTest
    @CsvSource({"JsonProperty, 1", "JsonAlias, 2"})
    void eachRenameInTheManualKeepsTheValueThroughRolloutAndRollback(String annotation, int releaseCount)
            throws IOException {
        List<String> releases = Pattern.compile("`(@" + annotation + "\\(\"\\w+\"\\) long \\w+)`")
                .matcher(Files.readString(Path.of("../../docs/reference/class-changes.md")))
                .results()
                .map(property -> "record Account(" + property.group(1) + ") {}")
                .toList();
        assertEquals(releaseCount, releases.size());
        String previous = "record Account(long cents) {}";
        for (String node : List.of("a", "b", "c")) {
            deploy(node, previous);
        }
        int cents = 500;
        put("{'cents':" + cents + "}");

        for (String next : releases) {
            for (String ofCanary : List.of(next, previous, next)) {
                deploy("c", ofCanary);
                assertEquals("" + cents, readFromCanary().replaceAll("\\D", ""));
                cents++;
                put("{'cents':" + cents + "}");
            }
            List.of("a", "b").forEach(node -> deploy(node, next));
            previous = next;
        }

        assertEquals("Account[amount=" + cents + "]", readFromCanary());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConstructorThatFillsInTheTimeStopsTheRollout(boolean isInSnapshot) {
        storesStates = !isInSnapshot;
        startWithCredit();
        if (isInSnapshot) {
            operations()
                    .takeSnapshot(KEY.group(), cluster.contact("c"), TIMEOUT)
                    .toCompletableFuture()
                    .join();
        }
        String filling = "record Account(long credit, long since) { Account { since = since == 0 ? %s : since; } }";

        deploy("c", filling.formatted("System.currentTimeMillis()"));
        waitAtMost(TIMEOUT).until(() -> reasons().toString(), text -> text.contains("gives two values"));

        deploy("c", filling.formatted("7"));
        assertEquals("Account[credit=500, since=7]", readFromCanary());
    }

    @Test
    void aRollbackToAReleaseWithoutAMigrationStopsAtItsFirstNode() {
        startWithCredit();
        List.of("a", "b", "c").forEach(node -> deploy(node, IN_CENTS));
        assertEquals("Account[credit=50000]", readFromCanary());
        put("{'credit':60000}");

        deploy("c", CREDIT);
        waitAtMost(TIMEOUT).until(() -> reasons().toString(), text -> text.contains("no JacksonMigration"));

        deploy("c", IN_CENTS);
        assertEquals("Account[credit=60000]", readFromCanary());
    }

    @Test
    void aCanaryWithANewPropertyLeavesItsWritesToTheOlderRelease() {
        startWithCredit();
        deploy("c", "record Account(long credit, long fee) {}");
        readFromCanary();

        assertEquals("Account[credit=600]", put("{'credit':600,'fee':1}"));

        List.of("a", "b").forEach(node -> deploy(node, "record Account(long credit, long fee) {}"));
        assertEquals("Account[credit=600, fee=1]", put("{'credit':600,'fee':1}"));
    }

    @Test
    void aVersionWithoutAMigrationIsReadOnlyIfNoReleaseHasRecordedIt() throws Exception {
        KryoCodec writer = release(IN_CENTS);
        StoredValue newer = store(writer, IN_CENTS, "{'credit':500}");

        assertRefused(newer, release(CREDIT, writer), "no JacksonMigration");
        assertEquals("Account[credit=500]", read(newer, release(CREDIT)));
    }

    /** The manifest of such a release has the suffix {@code #1}, and no migration runs between the two. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        record Account(long credit) { %s }    | record Account(long balance) {}     | credit no longer exists
        record Account(long credit) {}        | record Account(long balance) { %s } | credit no longer exists
        @Removed("fee") record Account(long credit) { %s } | record Account(long credit, long fee) {} | fee, and has written data without it
        """)
    void aReleaseThatOnlyPreparesAMigrationIsCheckedLikeAnyOther(String written, String reading, String reason)
            throws Exception {
        String preparing = """
                public static class Migration extends org.apache.pekko.serialization.jackson.JacksonMigration {
                    public int currentVersion() { return 1; }
                    public int supportedForwardVersion() { return 2; }
                    public JsonNode transform(int from, JsonNode json) { return json; }
                }""";
        String first = "record Account(long credit, long fee) {}";
        KryoCodec earlier = release(first);
        store(earlier, first, "{'credit':1}");
        String source = written.formatted(preparing);
        KryoCodec writer = release(source, earlier);

        StoredValue value = store(writer, source, "{'credit':500}");

        assertEquals("Account[credit=500]", read(value, release(CREDIT, writer)));
        assertRefused(value, release(reading.formatted(preparing), writer), reason);
    }

    @Test
    void theContentOfAnOptionalIsCheckedToo() throws Exception {
        KryoCodec writer = release(CREDIT);
        StoredValue old = StoredValue.of(writer.rest(Optional.of(parse("{'credit':500}", compile(CREDIT)))));

        assertRefused(old, release("record Account(long balance) {}", writer), "credit no longer exists");
        assertEquals(
                "Optional[Account[balance=500]]",
                read(old, release("record Account(@JsonAlias(\"credit\") long balance) {}", writer)));
    }

    @Test
    void aCanaryWhoseSnapshotLacksAPropertyCopiesAPeerAfterItsRollback() {
        storesStates = false;
        startWithCredit();
        deploy("c", "@JsonIgnoreProperties(\"credit\") @NotMigrated(\"credit\") record Account(int level) {}");
        assertEquals("Account[level=0]", readFromCanary());
        operations()
                .takeSnapshot(KEY.group(), cluster.contact("c"), TIMEOUT)
                .toCompletableFuture()
                .join();
        waitAtMost(TIMEOUT)
                .until(
                        this::status,
                        group -> group.log().snapshot().isPresent()
                                && group.disk().writesUnderWay() == 0);

        deploy("c", CREDIT);

        assertEquals("Account[credit=500]", readFromCanary());
    }

    @Test
    void aValueIsRefusedOnlyIfItLosesData() throws Exception {
        String first = "record Account(Long limit, int fee, Map<String, List<Account>> parts) {}";
        KryoCodec writer = release(first);
        StoredValue plain = store(writer, first, "{'limit':1,'parts':{'a':[{'limit':2}]}}");
        StoredValue withFee = store(writer, first, "{'limit':1,'parts':{'a':[{'limit':2,'fee':3}]}}");
        StoredValue unlimited = store(writer, first, "{}");
        String second = "record Account(long limit, Map<String, List<Account>> parts) {}";
        KryoCodec reader = release(second, writer);

        read(plain, reader);
        read(withFee, release("@Removed(\"fee\") " + second, writer));

        assertRefused(withFee, reader, "fee no longer exists");
        assertRefused(unlimited, reader, "limit is now long");
    }

    @Test
    void anAliasOfDataWithoutARecordedStructureCanBeRemovedOnlyAfterTheConversion() throws Exception {
        StoredValue old = store(release(CREDIT), CREDIT, "{'credit':500}");
        KryoCodec second = release("record Account(@JsonAlias(\"credit\") long balance) {}");
        StoredValue converted =
                StoredValue.of(Objects.requireNonNull(old.rewrite(second, new HashSet<>(), new HashSet<>())));

        KryoCodec third = release("record Account(long balance) {}", second);

        assertRefused(old, third, "credit no longer exists");
        assertEquals("Account[balance=500]", read(converted, third));
        assertEquals(List.of(), third.bindings().droppedProperties(compile("record Account(long balance) {}")));
    }

    @Test
    void unconvertedDataNeedsTheInputOfAConstructor() throws Exception {
        StoredValue old = store(release(CREDIT), CREDIT, "{'credit':5}");
        KryoCodec second = release("record Account(long credit, long cents) { Account { cents = 100 * credit; } }");
        assertEquals(List.of("Account"), old.otherVersions(second));

        assertRefused(
                old, release("@Removed(\"credit\") record Account(long cents) {}", second), "Restore the field credit");
    }

    @Test
    void aStreamRefusesAnEventWithARenamedPropertyAlsoOnAClient() {
        startWithCredit();

        assertTrue(streamOnClient("record Account(@JsonAlias(\"credit\") long balance) {}")
                .contains("balance=500"));
        String error =
                "" + assertThrows(CompletionException.class, () -> streamOnClient("record Account(long balance) {}"));
        assertTrue(error.contains("Account.credit no longer exists"), error);
    }

    @Test
    void aStreamOnAMemberWithoutAReplicaRefusesAnEventWhoseMigrationWasRemoved() {
        String migrating = "record Account(long credit, long cents) { Account { cents = 100 * credit; } }";
        startWithCredit();
        List.of("a", "b", "c").forEach(cluster::stop);
        List.of("a", "b").forEach(node -> deploy(node, migrating));
        for (String node : List.of("a", "b")) {
            waitAtMost(TIMEOUT).until(KryoCodec.get(cluster.system(node)).versions()::hasUndeclaredMigration);
        }

        assertTrue(streamOnMember(migrating).contains("cents=50000"));
        String error = ""
                + assertThrows(
                        CompletionException.class,
                        () -> streamOnMember("@Removed(\"credit\") record Account(long cents) {}"));
        assertTrue(error.contains("Restore the field credit"), error);
    }

    private String streamOnMember(String source) {
        cluster.stop("c");
        return streamOn(startNode("c", compile(source)));
    }

    private String streamOnClient(String source) {
        cluster.stop("client");
        return streamOn(withClass(compile(source), () -> cluster.startClient("client")));
    }

    private static String streamOn(ActorSystem<Void> system) {
        return Events.of(system)
                .currentEventsBySlices(KEY, 0, 1023, EventOffset.NONE)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join()
                .toString();
    }

    @Test
    void snapshotsNameAPropertyAsRemovedOnlyIfThatIsDeclared() throws Exception {
        String tried = "record Account(long credit, String note) {}";

        assertEquals(0, droppedAfter(tried, CREDIT));
        assertEquals(0, droppedAfter(CREDIT, tried, CREDIT));
        assertEquals(1, droppedAfter(tried, "@JsonIgnoreProperties(\"note\") " + CREDIT));
    }

    private int droppedAfter(String... sources) throws KryoSerializationException {
        KryoCodec codec = null;
        int count = 0;
        for (String source : sources) {
            codec = codec == null ? release(source) : release(source, codec);
            store(codec, source, "{}");
            count = codec.bindings().droppedProperties(compile(source)).size();
        }
        return count;
    }

    @Test
    void anIgnoredPropertyIsDroppedByARewriteOnlyIfSnapshotsNameIt() throws Exception {
        KryoCodec first = release(CREDIT);
        StoredValue old = store(first, CREDIT, "{'credit':500}");
        String ignoring = "@JsonIgnoreProperties(\"credit\") record Account() {}";

        assertNull(old.rewrite(release(ignoring), new HashSet<>(), new HashSet<>()));
        assertNotNull(old.rewrite(release(ignoring, first), new HashSet<>(), new HashSet<>()));
        assertNotNull(old.rewrite(release("@Removed(\"credit\") " + ignoring), new HashSet<>(), new HashSet<>()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "@JsonIgnoreProperties(\"credit\")"})
    void aWarningNamesASkippedPropertyOfDataWithoutARecordedStructure(String annotation) throws Exception {
        StoredValue old = store(release(CREDIT), CREDIT, "{'credit':500}");

        try (LoggedLines log = new LoggedLines(JacksonVersionCheck.class)) {
            assertEquals(
                    List.of("Account"), old.otherVersions(release(annotation + " record Account(long balance) {}")));
            assertTrue(
                    log.all().toString().contains("the property credit"),
                    log.all().toString());
        }
    }

    @Test
    void aRemovalNextToANewPropertyNeedsADeclaration() throws Exception {
        KryoCodec first = release(CREDIT);
        StoredValue old = store(first, CREDIT, "{'credit':5}");
        String added = "record Account(long credit, long cents) {}";
        KryoCodec second = release(added, first);
        StoredValue unfilled = store(second, added, "{'credit':5}");
        String removed = "@Removed(\"credit\") record Account(long cents) {}";
        KryoCodec third = release(removed, second);

        assertRefused(old, release(removed, first), "may have been skipped");
        assertRefused(unfilled, third, "may have been skipped");
        assertEquals("Account[cents=500]", read(store(second, added, "{'credit':5,'cents':500}"), third));
        assertEquals("Account[cents=0]", read(old, release("@NotMigrated(\"credit\") " + removed, first)));
    }

    @Test
    void aValueGetsTheDefaultOfARemovedPropertyOnlyIfItsClassDeclaresThat() throws Exception {
        KryoCodec first = release(CREDIT);
        StoredValue old = store(first, CREDIT, "{}");
        String removed = "@Removed(\"credit\") record Account() {}";
        KryoCodec second = release(removed, first);
        StoredValue newer = store(second, removed, "{}");
        KryoCodec older = release(CREDIT, second);

        assertRefused(newer, older, "has written data without it");
        assertEquals("Account[credit=0]", read(old, older));
        assertEquals("Account[credit=0]", read(newer, release("@Removed(\"credit\") " + CREDIT, second)));
    }

    @Tag("thorough")
    @Test
    void aPossiblySkippedMigrationStopsARolloutBeforeAValueNeedsIt() {
        List.of("a", "b", "c").forEach(node -> deploy(node, CREDIT));
        put("{}");
        assertEquals("Account[credit=0]", readFromCanary());
        String removed = "@Removed(\"credit\") record Account(long cents) {}";

        deploy("c", removed);
        waitAtMost(TIMEOUT).until(() -> reasons().toString(), text -> text.contains("may have been skipped"));

        deploy("c", "@NotMigrated(\"credit\") " + removed);
        assertEquals("Account[cents=0]", readFromCanary());
    }

    @Test
    void dataWithoutARecordedStructureIsReadAsPekkoReadsIt() throws Exception {
        String first = "record Account(long credit, int level) {}";
        String second = "record Account(int level) {}";
        String json = "{'credit':500,'level':2}";
        StoredValue old = store(release(first), first, json);
        KryoCodec reader = release(second);
        byte[] bytes = SerializationExtension.get(systems.get(0))
                .serialize(parse(json, compile(first)))
                .get();
        Serialization pekko = SerializationExtension.get(systems.get(1));

        Object expected = pekko.deserialize(
                        bytes, pekko.serializerFor(compile(second)).identifier(), "Account")
                .get();

        assertEquals(expected.toString(), read(old, reader));
    }

    @Test
    void deletingTheDeclarationOfARemovalFreesTheName() throws Exception {
        String without = "record Account(int level) {}";
        String declared = "@Removed(\"credit\") " + without;

        assertEquals(1, droppedAfter(CREDIT, declared));
        assertEquals(0, droppedAfter(CREDIT, declared, without));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        (int a, float b, Long c) {} | (long a, double b, long c, String d) {} | {'a':1,'b':0.1,'c':2} | a=1, b=0.1, c=2, d=null
        (String a, long b) {} | (E a, java.math.BigDecimal b) { enum E { X } } | {'a':'X','b':100} | a=X, b=100
        (List<String> a, String b) {} | (Set<String> a, Optional<String> b) {} | {'a':['x']} | a=[x], b=Optional.empty
        (String a) {} | (Id a) { record Id(@JsonValue String s) { @JsonCreator(mode = JsonCreator.Mode.DELEGATING) Id {} } } | {'a':'x'} | a=Id[s=x]
        (E a, Map<E, Long> b) { enum E { X, Y } } | (E a, Map<E, Long> b) { enum E { @JsonAlias("X") Z } } | {'a':'X','b':{'X':1}} | a=Z, b={Z=1}
        (@JsonAlias("a") int b) {} | (@JsonAlias("b") int a) {} | {'b':1} | a=1
        (int a, String b, boolean c) {} | (@JsonProperty("a") int z, long d) {} | {'a':1} | z=1, d=0
        (P a) { record P(int n) {} } | (Q a) { record Q(long n, List<Q> m) {} } | {'a':{'n':1}} | a=Q[n=1, m=null]
        (int a, int b) {} | (int a) { public int getB() { return 2 * a; } } | {'a':1,'b':2} | a=1
        (P a) { record P(int n) {} } | (S a) { @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = P.class) @JsonSubTypes(@JsonSubTypes.Type(P.class)) sealed interface S {} record P(int n) implements S {} } | {'a':{'n':1}} | a=P[n=1]
        (S a) { @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(value = P.class, name = "p")) sealed interface S {} record P(int n) implements S {} } | (S a) { @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(value = Q.class, names = {"q", "p"})) sealed interface S {} @JsonTypeName("q") record Q(int n) implements S {} } | {'a':{'@type':'p','n':1}} | a=Q[n=1]
        """)
    void anEditThatKeepsAllValuesIsAccepted(String before, String after, String json, String expected)
            throws Exception {
        KryoCodec writer = release("record Account" + before);
        StoredValue value = store(writer, "record Account" + before, json);

        assertEquals("Account[" + expected + "]", read(value, release("record Account" + after, writer)));
    }

    private void startWithCredit() {
        List.of("a", "b", "c").forEach(node -> deploy(node, CREDIT));
        put("{'credit':500}");
        assertEquals("Account[credit=500]", readFromCanary());
    }

    private ActorSystem<Void> startNode(String node, Class<?> type) {
        return withClass(type, () -> cluster.startNode(node, migrationOf(type) + """
        uitto.journal { directory = "%1$s/journal", segment-size = 1 MiB, reserve = 1 MiB }
        uitto.snapshot-store.directory = "%1$s/snapshots"
        """.formatted(folder.resolve(node))));
    }

    private void deploy(String node, String source) {
        cluster.stop(node);
        Class<?> type = compile(source);
        ActorSystem<Void> system = startNode(node, type);
        ClusterSharding.get(system).init(Entity.of(KEY, _ -> new ReplicatedBehavior<Put, Object, Object>() {
            @Override
            protected Object emptyState() {
                return parse("{}", type);
            }

            @Override
            protected CommandHandler<Put, Object, Object> commandHandler() {
                return (state, put) -> put.json().isEmpty()
                        ? Effect().reply(put.replyTo(), state.toString())
                        : Effect()
                                .persist(storesStates ? parse(put.json(), type) : put.json())
                                .thenReply(put.replyTo(), Object::toString);
            }

            @Override
            protected EventHandler<Object, Object> eventHandler() {
                return (_, event) -> event instanceof String json ? parse(json, type) : event;
            }
        }));
    }

    private String readFromCanary() {
        waitAtMost(TIMEOUT).until(this::reasons, List::isEmpty);
        waitAtMost(TIMEOUT).until(() -> {
            operations()
                    .transferLeadership(KEY.group(), Optional.of(new NodeId("c")), TIMEOUT)
                    .toCompletableFuture()
                    .join();
            return status().role() == GroupStatus.Role.LEADER;
        });
        return put("");
    }

    private String put(String json) {
        return ClusterSharding.get(cluster.system("a"))
                .entityRefFor(KEY, "anna")
                .<String>ask(replyTo -> new Put(json, replyTo), TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    private List<String> reasons() {
        return operations()
                .readiness(Duration.ofSeconds(10))
                .toCompletableFuture()
                .join()
                .reasons();
    }

    private GroupStatus status() {
        return operations()
                .status(KEY.group(), cluster.contact("c"), TIMEOUT)
                .toCompletableFuture()
                .join()
                .group();
    }

    private Operations operations() {
        return Raft.get(cluster.system("c")).operations();
    }
}
