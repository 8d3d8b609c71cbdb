package org.uitto.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.server.LoopbackPorts;

/** Runs {@code count}, {@code ids}, {@code query} and {@code export}, without the serializers of the entity's classes. */
@Tag("thorough")
@Timeout(300)
class ExportCommandTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final EntityTypeKey<Write> KEY = EntityTypeKey.create(Write.class, "Note");
    private static final String KRYO = "uitto.kryo.registrations { \"" + Text.class.getName() + "\" = 5002 }\n";

    @TempDir
    private Path folder = Path.of("");

    private final Map<String, ActorSystem<Void>> nodes = new HashMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private View<?, ?>[] views = {};

    record Write(String text, ActorRef<Boolean> replyTo) implements KryoSerializable {}

    public record Text(String text) {}

    /** Cannot read the text "old" once {@code test.forgets-old} is set. */
    public static final class TextSerializer extends SerializerWithStringManifest {
        private final boolean forgetsOld;

        public TextSerializer(ExtendedActorSystem system) {
            forgetsOld = system.settings().config().hasPath("test.forgets-old");
        }

        @Override
        public int identifier() {
            return 9431;
        }

        @Override
        public String manifest(Object value) {
            return "T1";
        }

        @Override
        public byte[] toBinary(Object value) {
            return ((Text) value).text().getBytes(UTF_8);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            String text = new String(bytes, UTF_8);
            if (forgetsOld && text.equals("old")) {
                throw new IllegalArgumentException("old format");
            }
            return new Text(text);
        }
    }

    static final class Note extends ReplicatedBehavior<Write, Text, Text> {
        @Override
        protected Text emptyState() {
            return new Text("");
        }

        @Override
        protected CommandHandler<Write, Text, Text> commandHandler() {
            return (_, write) -> Effect().persist(new Text(write.text())).thenReply(write.replyTo(), _ -> true);
        }

        @Override
        protected EventHandler<Text, Text> eventHandler() {
            return (_, written) -> written;
        }
    }

    private static String boundTo(String serializer) {
        return "pekko.actor.serialization-bindings { \"" + Text.class.getName() + "\" = " + serializer + " }\n";
    }

    private void start(String settings, String... names) throws IOException {
        Stream.of(names).forEach(name -> ports.computeIfAbsent(name, _ -> LoopbackPorts.one()));
        String members = Stream.of(names)
                .map(name -> "uitto.members." + name + " = \"127.0.0.1:" + ports.get(name) + "\"\n")
                .collect(Collectors.joining());
        for (String name : names) {
            String own = """
                    uitto { node = %s, events.keep = all, proxy.give-up-after = 60 s, store.min-free-space = 64 MiB }
                    uitto.journal { segment-size = 4 MiB, reserve = 1 MiB }
                    uitto.kryo.registrations { "%s" = 5001 }
                    """.formatted(name, Write.class.getName());
            ActorSystem<Void> system = ActorSystem.create(
                    Behaviors.empty(),
                    "uitto",
                    ConfigFactory.parseString(own + members + settings)
                            .withFallback(
                                    OneNode.settings(folder.resolve(name), Objects.requireNonNull(ports.get(name)))));
            nodes.put(name, system);
            ClusterSharding.get(system).init(Entity.of(KEY, _ -> new Note()).withViews(views));
        }
        configureClient("60 s");
        ClusterSharding.get(node()).count(KEY, TIMEOUT).toCompletableFuture().join();
    }

    private void configureClient(String giveUpAfter) throws IOException {
        Files.writeString(folder.resolve("client.conf"), """
                include required(file("%s"))
                uitto { contact-points = %s, proxy.give-up-after = %s }
                """.formatted(
                        Path.of("../config/client.conf").toAbsolutePath(),
                        ports.values().stream()
                                .map(port -> "\"127.0.0.1:" + port + "\"")
                                .toList(),
                        giveUpAfter));
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(ActorSystem::terminate);
        nodes.values().forEach(ActorSystems::stop);
        nodes.clear();
    }

    private ActorSystem<Void> node() {
        return nodes.values().iterator().next();
    }

    private void write(List<String> ids, String text) {
        ids.stream()
                .map(id -> ClusterSharding.get(node())
                        .entityRefFor(KEY, id)
                        .<Boolean>ask(replyTo -> new Write(text, replyTo), TIMEOUT)
                        .toCompletableFuture())
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(i -> "note-" + i).sorted().toList();
    }

    private interface Interruption {
        void run() throws IOException;
    }

    private CommandRun run(String... command) {
        return run(() -> {}, command);
    }

    /** Runs a command, and {@code interruption} while it writes its first output. */
    private CommandRun run(Interruption interruption, String... command) {
        StringBuilder out = new StringBuilder();
        Writer interrupting = new Writer() {
            @Override
            public void write(char[] characters, int offset, int length) throws IOException {
                if (out.isEmpty()) {
                    interruption.run();
                }
                out.append(characters, offset, length);
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        StringWriter err = new StringWriter();
        int exitCode = new OperatorCommand()
                .parser()
                .setOut(new PrintWriter(interrupting))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(
                                Stream.of(command), Stream.of("--timeout", "10", "--config", folder + "/client.conf"))
                        .toArray(String[]::new));
        return new CommandRun(exitCode, out.toString(), err.toString());
    }

    /** Returns a field of each line of a complete output. */
    private static List<String> column(CommandRun run, String pointer) throws IOException {
        assertEquals(0, run.exitCode(), run::err);
        assertEquals("", run.err());
        List<String> values = new ArrayList<>();
        for (String line : new String(run.out().getBytes(UTF_8), UTF_8).lines().toList()) {
            values.add(JSON.readTree(line).at(pointer).asText());
        }
        return values;
    }

    private static List<String> sorted(List<String> values) {
        return values.stream().sorted().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void printsAnyIdsAndLargeStatesOfSeveralGroups(String store) throws IOException {
        start(KRYO + "uitto.entities { groups = 3, store = " + store + " }", "a");
        assertEquals(new CommandRun(0, "", ""), run("export", "Note"));
        List<String> ids = sorted(Stream.concat(
                        Stream.of(
                                "a\nb", "a\\nb", "\"q\"", " ", "ä😀", "\uD800", "\0", "\u2028", "-", "x".repeat(1_000)),
                        ids(1_500).stream())
                .toList());
        String large = "😀\"".repeat(store.equals("heap") ? 1_200_000 : 50_000);
        write(ids, "small");
        write(List.of("-"), large);

        assertEquals(new CommandRun(0, ids.size() + "\n", ""), run("count", "Note"));
        assertEquals(ids, sorted(column(run("ids", "Note", "--json"), "/id")));
        List<String> listed = new ArrayList<>();
        for (String line : run("ids", "Note").out().lines().toList()) {
            listed.add(line.startsWith("\"") ? JSON.readTree(line).asText() : line);
        }
        assertEquals(ids, sorted(listed));
        CommandRun states = run("export", "Note");
        assertEquals(ids, sorted(column(states, "/id")));
        assertTrue(Set.of("small", large).equals(Set.copyOf(column(states, "/state/text"))));
        List<String> events = column(run("export", "Note", "--events"), "/event/text");
        assertEquals(ids.size() + 1, events.size());
        assertTrue(events.contains(large));

        Interruption closedPipe = () -> {
            throw new IOException("Broken pipe");
        };
        assertEquals(new CommandRun(1, "", ""), run(closedPipe, "export", "Note"));
    }

    @Test
    void survivesASplitAndTheLossOfALeaderButNotOfAMajority() throws IOException {
        start(KRYO + "uitto.entities.shared-log = none", "a", "b", "c");
        List<String> ids = ids(3_000);
        write(ids, "1".repeat(200));

        CommandRun duringSplit = run(
                () -> EntitySplitting.of(node())
                        .split(KEY, 100, TIMEOUT)
                        .toCompletableFuture()
                        .join(),
                "export",
                "Note");
        assertEquals(ids, sorted(column(duringSplit, "/id")));

        write(ids, "2");
        CommandRun events = run(
                () -> EntitySplitting.of(node())
                        .split(KEY, 500, TIMEOUT)
                        .toCompletableFuture()
                        .join(),
                "export",
                "Note",
                "--events");
        Map<String, String> numbers = new HashMap<>();
        assertEquals(0, events.exitCode(), events::err);
        for (String line : events.out().lines().toList()) {
            JsonNode event = JSON.readTree(line);
            numbers.merge(event.get("id").asText(), event.get("sequence_nr").asText(), String::concat);
        }
        assertEquals(ids.stream().collect(Collectors.toMap(id -> id, _ -> "12")), numbers);

        // The first group then has more than a client reads ahead.
        write(ids.stream().filter(id -> KEY.sliceOf(id) < 100).toList(), "3".repeat(20_000));
        assertEquals(ids, sorted(column(run(this::stopLeader, "export", "Note"), "/id")));

        configureClient("8 s");
        CommandRun cutOff = run(this::stop, "export", "Note");
        assertEquals(1, cutOff.exitCode());
        assertTrue(cutOff.err().contains("ends after " + cutOff.out().lines().count() + " lines"), cutOff::err);
        assertTrue(cutOff.err().contains(KEY.group()), cutOff::err);
    }

    private void stopLeader() {
        String leader = waitAtMost(TIMEOUT)
                .until(
                        () -> Raft.get(node())
                                .operations()
                                .status(KEY.group(), "127.0.0.1:" + ports.get("a"), TIMEOUT)
                                .toCompletableFuture()
                                .join()
                                .group()
                                .leader(),
                        Optional::isPresent)
                .orElseThrow()
                .toString();
        ActorSystems.stop(Objects.requireNonNull(nodes.remove(leader)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"jackson-json", "jackson-cbor"})
    void printsCompressedJacksonValues(String serializer) throws IOException {
        start(
                boundTo(serializer) + "pekko.serialization.jackson." + serializer
                        + ".compression { algorithm = gzip, compress-larger-than = 1 B }",
                "a");
        write(List.of("one"), "hello");

        assertEquals(
                "{\"id\":\"one\",\"sequence_nr\":1,\"class\":\"" + Text.class.getName()
                        + "\",\"state\":{\"text\":\"hello\"}}\n",
                run("export", "Note").out());
        assertEquals(List.of("hello"), column(run("export", "Note", "--events"), "/event/text"));
    }

    @Test
    void addsTheBytesOfOtherSerializersAndReportsUnreadableValues() throws IOException {
        String settings =
                boundTo("text") + "pekko.actor.serializers.text = \"" + TextSerializer.class.getName() + "\"\n";
        start(settings, "a");
        write(List.of("one"), "old");
        write(List.of("two"), "new");
        stop();
        start(settings + "test.forgets-old = on", "a");

        for (CommandRun run : List.of(run("export", "Note"), run("export", "Note", "--events"))) {
            assertEquals(1, run.exitCode());
            assertTrue(run.err().contains("incomplete: 1 of its 2 lines"), run::toString);
            List<String> lines = sorted(run.out().lines().toList());
            assertTrue(JSON.readTree(lines.get(0)).has("error"), run::toString);
            assertTrue(
                    lines.get(1).endsWith("{\"text\":\"new\"},\"manifest\":\"T1\",\"base64\":\"bmV3\"}"),
                    run::toString);
        }
    }

    @Test
    void queriesAViewWithKeysAsPeopleTypeThem() throws IOException {
        UUID uuid = UUID.fromString("123e4567-e89b-12d3-a456-426614174000");
        List<Object> mixed = Arrays.asList(null, true, -5, "5", "null", uuid, LocalDate.EPOCH, Duration.ofHours(1));
        views = new View<?, ?>[] {
            View.<Text, Text>of(KEY, "by-text", 2, (id, note) -> {
                int number = Integer.parseInt(id.substring("note-".length()));
                return List.of(View.row(Key.of(note.text(), Instant.ofEpochSecond(number), -number / 2.0), note));
            }),
            View.<Text, Done>of(
                    KEY,
                    "mixed",
                    1,
                    (id, _) -> id.equals("note-0")
                            ? mixed.stream().map(part -> View.row(Key.of(part))).toList()
                            : List.of())
        };
        start(KRYO + "uitto.entities.groups = 2", "a");
        write(ids(1_200), "007");
        write(List.of("note-1"), "<\n\"");

        assertEquals(List.of("by-text", "mixed"), column(run("query", "Note", "--json"), "/name"));
        assertEquals(ids(1_200), sorted(column(run("query", "Note", "by-text"), "/id")));
        assertEquals("""
                {"id":"note-1","key":["<\\u000a\\"","1970-01-01T00:00:01Z",-0.5],"value":{"text":"<\\u000a\\""}}
                """, query("by-text --descending --limit 1").out());
        assertEquals("1199\n", query("by-text --prefix 007 --count").out());
        assertEquals(List.of("note-1198", "note-1199"), column(query("by-text --prefix 007 --skip 1197"), "/id"));
        assertEquals("2\n", query("by-text --prefix 007 --skip 1197 --count").out());
        assertEquals(
                List.of("note-0", "note-1", "note-2"),
                column(query("by-text --any-of none 007 <\n\" --to 1970-01-01T00:00:02Z"), "/id"));
        assertEquals(column(query("mixed"), "/key/0"), column(query("mixed --distinct"), ""));
        assertEquals(
                column(query("by-text --prefix 007 --descending"), "/key/1"),
                column(query("by-text --prefix 007 --descending --distinct"), ""));
        assertEquals(2, query("by-text --distinct --skip 1").exitCode());
        assertEquals(
                List.of("note-3", "note-4"),
                column(
                        query("by-text --prefix 007 --after 1970-01-01T01:00:02+01:00 --to 1970-01-01T00:00:04Z -2"),
                        "/id"));
        assertEquals(
                List.of("null", "true", "-5", "5", "null", uuid.toString(), "1970-01-01", "PT1H"),
                column(query("mixed"), "/key/0"));
        assertEquals(
                "{\"id\":\"note-0\",\"key\":[null]}\n",
                query("mixed --prefix null").out());
        assertEquals(List.of("-5", "5"), column(query("mixed --from -5 --until \"null\""), "/key/0"));
        assertEquals(
                List.of(uuid.toString(), "1970-01-01"),
                column(query("mixed --from " + uuid + " --until PT1H"), "/key/0"));
        assertEquals(List.of("note-1"), column(query("by-text --prefix \"<\\u000a\\\"\""), "/id"));
        for (String time : List.of(
                "\"1970-01-01T00:19:00Z\"", "1970-01-01T01:19+01:00", "1970-01-01T00:19Z[UTC]", "19700101-001900")) {
            assertEquals(
                    "60\n",
                    query("by-text --count --prefix 007 --from " + time + " --to " + Instant.MAX)
                            .out());
        }

        assertEquals(
                "60\n",
                run(
                                "query",
                                "Note",
                                "by-text",
                                "--count",
                                "--prefix",
                                "007",
                                "--from",
                                "1970-01-01 02:19 +02:00",
                                "--to",
                                "now")
                        .out());

        Map.of(
                        "by-text --prefix \"a\"b\"",
                        "2 .*must be a JSON string.*",
                        "by-text --prefix \ufffd",
                        "2 .*locale.*",
                        "by-text --prefix 007 --from yesterday",
                        "2 .*Part 2 .* such as 1970-01-01T00:00:00Z.*yesterday.*",
                        "by-text --prefix 7",
                        "0 No row matches.*007.*",
                        "by-text --from 1 --after 2",
                        "2 .*--from or --after.*",
                        "mixed --from 1970-01-01 00:00",
                        "2 .*have no part 2.*00:00.*",
                        "by-text --prefix 007 --until 2h",
                        "2 .*needs .ago.*",
                        "by-text --limit 0",
                        "2 .*--limit.*",
                        "--count",
                        "2 .*VIEW.*",
                        "by-name",
                        "1 .*do not have view by-name.*by-text.*")
                .forEach((arguments, expected) -> {
                    CommandRun run = query(arguments);
                    assertEquals("", run.out());
                    assertTrue((run.exitCode() + " " + run.err()).matches("(?s)" + expected), run::toString);
                });
    }

    private CommandRun query(String arguments) {
        return run(("query Note " + arguments).split(" ", -1));
    }
}
