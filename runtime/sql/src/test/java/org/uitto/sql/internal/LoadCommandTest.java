package org.uitto.sql.internal;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.records.Tables;
import org.uitto.kryo.KryoSerializable;
import org.uitto.sql.internal.Nodes.Run;
import org.uitto.tools.cli.OperatorCommand;

/** Follows docs/guide/loading.md, on one node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoadCommandTest {
    enum Kind {
        DOG,
        GUINEA_PIG
    }

    @Table
    record Pet(
            @Indexed String name,
            LocalDate birthDate,
            BigDecimal weight,
            Kind kind,
            @UniqueKey Optional<String> chip) {
        Pet {
            if (weight.signum() < 0) {
                throw new IllegalArgumentException("The weight is negative");
            }
        }
    }

    @Table
    record Employee(@References(to = Employee.class) Optional<String> boss) {}

    /** It is in groups of its own, so it has no transactions. */
    record Note(int id, String text) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Note>> KEY = RecordBehavior.typeKey("Note");
    }

    private static final String CLEAN = """
            id,name,birthDate,weight,kind
            rex,"Rex, the 2nd",2020-03-04,1234.5,DOG
            zoe,Zoë,2019-11-02,0.25,GUINEA_PIG
            """;
    private static final Map<String, Pet> PETS = Map.of(
            "rex",
            new Pet("Rex, the 2nd", LocalDate.of(2020, 3, 4), new BigDecimal("1234.5"), Kind.DOG, Optional.empty()),
            "zoe",
            new Pet("Zoë", LocalDate.of(2019, 11, 2), new BigDecimal("0.25"), Kind.GUINEA_PIG, Optional.empty()));

    private Path file;
    private Nodes nodes;
    private BlockingRecords<Pet> pets;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        nodes = new Nodes(
                folder,
                Nodes.SHARED_LOG + "uitto.entities.shared-log-by-type.Note = none",
                sharding -> {
                    sharding.init(Entity.of(Note.KEY, context -> new RecordBehavior<Note>(context) {}));
                    sharding.init(Sequence.entity());
                },
                "a");
        Tables.init(nodes.system("a"), Pet.class, Employee.class);
        pets = Records.of(nodes.system("a"), Pet.class)
                .withTimeout(Nodes.TIMEOUT)
                .blocking();
        nodes.records(Note.KEY).blocking().get("any");
        file = Files.createDirectory(folder.resolve("it's [1]")).resolve("pets.csv");
    }

    @BeforeEach
    void deletePets() {
        pets.all().keySet().forEach(pets::delete);
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    private Run load(String type, Path path, String... options) {
        Run run = nodes.run(Stream.concat(Stream.of("load", type, path.toString()), Stream.of(options))
                .toArray(String[]::new));
        return new Run(run.exitCode(), run.out(), run.err().replace(file.getParent() + "/", ""));
    }

    private Run load(String text, String... options) throws IOException {
        return load("Pet", Files.writeString(file, text), options);
    }

    @Test
    void loadsAFileOnce() throws IOException {
        assertEquals(new Run(0, "2 rows were stored in Pet.\n", ""), load(CLEAN));
        assertEquals(PETS, pets.all());
        assertEquals(new Run(0, "0 rows were stored in Pet. 2 rows were already there.\n", ""), load(CLEAN));
    }

    @Test
    @Tag("thorough")
    @Tag("acceptance")
    void reportsEachBadRowWithItsLineBeforeAnyWrite() throws IOException {
        Run run = load(CLEAN + """

                a,"two
                lines",2020-02-30,1,DOG
                b,short
                c,Miller, Hans,2020-01-01,1,DOG
                ,no id,2020-01-01,1,DOG
                rex,again,2020-01-01,1,DOG
                d,x,2020-01-01,-1,DOG
                e,x,2020-01-01,heavy,DOG
                f,x,2020-01-01,1,FISH
                g,"open,2020-01-01,1,DOG
                """);

        assertEquals(
                new Run(
                        1,
                        "9 rows were refused, so nothing was written. Correct the file, and repeat the command.\n",
                        """
                pets.csv, line 5: birthDate: "2020-02-30" is not a valid LocalDate
                pets.csv, line 7: it has fewer cells than the 5 of the header
                pets.csv, line 8: it has more cells than the 5 of the header. A value with "," needs double quotes around it
                pets.csv, line 9: it has no id
                pets.csv, line 10: the id "rex" is also that of line 2
                pets.csv, line 11: the constructor of Pet rejects it: java.lang.IllegalArgumentException: The weight is negative
                pets.csv, line 12: weight: "heavy" is not a valid BigDecimal
                pets.csv, line 13: kind: "FISH" is not one of [DOG, GUINEA_PIG]
                pets.csv, line 14: a quote is not closed, or text follows it. Write a quote within a value twice
                """),
                run);
        assertEquals(Map.of(), pets.all());
    }

    @Test
    @Tag("thorough")
    void reportsTakenIdsAndKeysBeforeAnyWrite() throws IOException {
        Pet other = new Pet("Other", LocalDate.of(2000, 1, 1), BigDecimal.ONE, Kind.DOG, Optional.of("c1"));
        pets.put("rex", other);

        Run run = load("""
                id,name,birthDate,weight,kind,chip
                rex,Rex,2020-03-04,1,DOG,
                tom,Tom,2020-03-04,1,DOG,c1
                zoe,Zoë,2019-11-02,0.25,GUINEA_PIG,c2
                max,Max,2020-03-04,1,DOG,c2
                long,%s,2020-03-04,1,DOG,
                """.formatted("x".repeat(2_000)));

        assertEquals(
                "4 rows were refused, so nothing was written. Correct the file, and repeat the command.\n", run.out());
        assertLinesMatch(
                List.of(
                        "pets.csv, line 2: its id already has a record with other values",
                        "pets.csv, line 3: its unique key chip is also that of the record \"rex\"",
                        "pets.csv, line 5: its unique key chip is also that of line 4",
                        "pets.csv, line 6: the view by.name .* but the limit is 1024.*"),
                run.err().lines().toList());
        assertEquals(Map.of("rex", other), pets.all());
    }

    @Test
    @Tag("thorough")
    void parentsMustExistButMayHaveAnyPlaceInTheFile() throws IOException {
        BlockingRecords<Employee> employees = Records.of(nodes.system("a"), Employee.class)
                .withTimeout(Nodes.TIMEOUT)
                .blocking();
        employees.put("stored", new Employee(Optional.empty()));
        List<String> chain = IntStream.range(0, 2_500)
                .mapToObj(i -> i + "," + (i == 0 ? "stored" : i - 1) + "\n")
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(chain, new Random(1));
        String valid = "anna,bert\n" + String.join("", chain) + "bert,anna\nself,self\n";
        String longCycle = IntStream.range(0, 1_001)
                .mapToObj(i -> "c" + i + ",c" + (i + 1) % 1_001 + "\n")
                .collect(Collectors.joining());

        Run refused = load("Employee", Files.writeString(file, "id,boss\nlost,nobody\n" + longCycle + valid));

        assertLinesMatch(
                List.of(
                        "pets.csv, line 2: boss: there is no Employee \"nobody\"",
                        "pets.csv, line 3: it is one of 1001 rows that refer to each other in a cycle.*"),
                refused.err().lines().toList());
        assertEquals(1, employees.all().size());
        assertEquals(
                new Run(0, "2503 rows were stored in Employee.\n", ""),
                load("Employee", Files.writeString(file, "id,boss\n" + valid)));
    }

    @Test
    @Tag("thorough")
    void aRowThatMayBeARecordIsNotTakenForTheHeader() throws IOException {
        assertRefused(
                "line 3: it may be a record", load("Employee", Files.writeString(file, "id,boss\nboss,\nid,boss\n")));
    }

    @Test
    @Tag("thorough")
    void loadsLargeRows() throws IOException {
        String rows = IntStream.range(0, 1_000)
                .mapToObj(i -> -1 - i + "," + "犬".repeat(i == 500 ? 1_000_000 : 600) + "\n")
                .collect(Collectors.joining());

        assertEquals(
                new Run(0, "1000 rows were stored in Note.\n", ""),
                load("Note", Files.writeString(file, "id,text\n" + rows)));
        assertEquals(new Run(0, "0 rows were stored in Note. 1000 rows were already there.\n", ""), load("Note", file));
    }

    static Stream<Arguments> ordinaryForms() {
        String semicolons = CLEAN.replace(",", ";").replace("Rex;", "Rex,");
        return Stream.of(
                Arguments.of("semicolons", semicolons, ""),
                Arguments.of("tabs", semicolons.replace(";", "\t"), ""),
                Arguments.of("Windows", "\ufeff" + CLEAN.replace("\n", "\r\n"), ""),
                Arguments.of(
                        "letter case",
                        CLEAN.replace("id,name,birthDate", "ID,Name,Birth Date").replace("GUINEA_PIG", "Guinea pig"),
                        ""),
                Arguments.of("spaces", semicolons.replace(";", " ; "), ""),
                Arguments.of(
                        "no-break spaces",
                        CLEAN.replace("zoe,", "\u00a0zoe\u00a0,").replace("0.25", "0.25\u00a0"),
                        ""),
                Arguments.of("joined files", CLEAN.replace("zoe,", "id,name,birthDate,weight,kind\nzoe,"), ""),
                Arguments.of("title rows", "Our pets\nExported,today,,,\n\n" + CLEAN, ""),
                Arguments.of("empty rows", CLEAN.replace("DOG\n", "DOG\n\n  \n,,,,\n") + "\n,,\n", ""),
                Arguments.of("final separators", CLEAN.replace("\n", ",,\n"), ""),
                Arguments.of("dotted dates", withDates("4.3.2020", "02.11.2019"), ""),
                Arguments.of("named months", withDates("4 Mar 2020", "\"November 2, 2019\""), ""),
                Arguments.of("year first", withDates("2020/03/04", "2019-11-02 00:00:00"), ""),
                Arguments.of("day first", withDates("04/03/2020", "2/11/2019"), "--date-format=d/M/yyyy"),
                Arguments.of("month first", withDates("03/04/20", "11/02/19"), "--date-format=MM/dd/yy"),
                Arguments.of("thousands", CLEAN.replace("1234.5", "\"1,234.5\""), ""),
                Arguments.of(
                        "decimal comma",
                        semicolons.replace("1234.5", "1.234,5").replace("0.25", "0,25"),
                        "--decimal=comma"),
                Arguments.of("other names", CLEAN.replace("id,", "key,"), "--column=id=key"),
                Arguments.of("further column", CLEAN.replace("\n", ",x\n"), "--ignore=x"),
                Arguments.of("null", CLEAN.replace("G\n", "G,N/A\n").replace("kind", "kind,chip"), "--null=N/A"));
    }

    private static String withDates(String first, String second) {
        return CLEAN.replace("2020-03-04", first).replace("2019-11-02", second);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("ordinaryForms")
    @Tag("thorough")
    void anOrdinaryFormGivesTheResultOfACleanFile(String name, String text, String option) throws IOException {
        assertEquals(
                new Run(0, "2 rows were stored in Pet.\n", ""), option.isEmpty() ? load(text) : load(text, option));
        assertEquals(PETS, pets.all());
    }

    @Test
    @Tag("thorough")
    void aLaterDateShowsTheOrderOfItsColumn() throws IOException {
        assertEquals(0, load(withDates("03/04/2020", "11/22/2019")).exitCode());
        assertEquals(PETS.get("rex"), pets.get("rex").orElseThrow());
    }

    static Stream<Arguments> ambiguousForms() {
        return Stream.of(
                Arguments.of(
                        withDates("01/02/2027", "2019-11-02"),
                        "line 2: birthDate: \"01/02/2027\" may start with the day or with the month. Give --date-format"),
                Arguments.of(withDates("43894", "2019-11-02"), "--date-format"),
                Arguments.of(
                        CLEAN.replace("0.25", "\"0,25\""),
                        "line 3: weight: \"0,25\" may have a decimal comma, or a separator of thousands. Give --decimal"),
                Arguments.of(CLEAN.replace("1234.5", "\"1,234\""), "--decimal"),
                Arguments.of(CLEAN.replace(",", ";").replace("1234.5", "1.234"), "--decimal"),
                Arguments.of(CLEAN.replace("id,", "key,"), "--column id=NAME"),
                Arguments.of(CLEAN.replace("name", "title"), "--column name=NAME"),
                Arguments.of(CLEAN.replace("\n", ",x\n"), "--ignore NAME"),
                Arguments.of("", "The file is empty"));
    }

    @ParameterizedTest
    @MethodSource("ambiguousForms")
    @Tag("thorough")
    void anAmbiguousFormNamesItsCauseAndItsOption(String text, String message) throws IOException {
        assertRefused(message, load(text));
    }

    private void assertRefused(String message, Run run) {
        assertTrue(run.err().contains(message), run.err());
        assertEquals(1, run.exitCode());
        assertEquals(Map.of(), pets.all());
    }

    @Test
    @Tag("thorough")
    void anotherEncodingNeedsItsOption() throws IOException {
        for (Charset encoding : List.of(Charset.forName("windows-1252"), UTF_16)) {
            Files.writeString(file, CLEAN, encoding);

            assertRefused("is not in the encoding UTF-8. Name its encoding with --encoding", load("Pet", file));
            assertEquals(0, load("Pet", file, "--encoding", encoding.name()).exitCode());
            assertEquals(PETS, pets.all());
            deletePets();
        }
    }

    @Test
    @Tag("thorough")
    void jsonLinesHaveLinesToo() throws IOException {
        Path json = Files.writeString(file.resolveSibling("pets.jsonl"), """
                {"id": "a", "name": "x", "birthDate": "2020-03-04", "weight": 1, "kind": "DOG"}

                {"id": "b", "name": ["x"]}
                {"id": "c",
                """);

        Run run = load("Pet", json);

        assertRefused("pets.jsonl, line 3: ", run);
        assertRefused("pets.jsonl, line 4: ", run);
    }

    /** Returns the output and the errors of a command in a process whose locale has only ASCII. */
    private String runInAsciiLocale(String... command) throws IOException, InterruptedException {
        Path output = file.resolveSibling("output");
        ProcessBuilder builder = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OperatorCommand.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.command().addAll(List.of(command));
        builder.command()
                .addAll(List.of(
                        "--config", file.resolveSibling("../client.conf").toString()));
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try {
            assertTrue(process.waitFor(Nodes.TIMEOUT));
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    @Test
    @Tag("thorough")
    void writesUtf8InAnyLocale() throws IOException, InterruptedException {
        pets.put("zoë", new Pet("犬", LocalDate.EPOCH, BigDecimal.ONE, Kind.DOG, Optional.empty()));
        Files.writeString(file, CLEAN.replace("DOG", "Kätzchen"));

        String csv = runInAsciiLocale("sql", "--csv", "select id, name from Pet");
        String refusal = runInAsciiLocale("load", "Pet", file.toString());

        assertTrue(csv.endsWith("\"id\",\"name\"\n\"zoë\",\"犬\"\n"), csv);
        assertTrue(refusal.contains("\"Kätzchen\" is not one of"), refusal);
    }

    @Test
    @Tag("thorough")
    void refusesATypeWithoutRecords() throws IOException {
        Files.writeString(file, CLEAN);

        assertRefused("must be a type of records", load("UittoSequence", file));
        assertRefused("Unknown", load("Unknown", file));
    }

    @Test
    @Tag("thorough")
    void continuesAPartialLoadOfATypeOutsideASharedLog() throws IOException {
        List<String> lines =
                IntStream.range(0, 2_500).mapToObj(i -> i + ",note " + i + "\n").toList();
        Files.writeString(file, "id,text\n" + lines.stream().limit(1_200).collect(Collectors.joining()));
        assertEquals(0, load("Note", file).exitCode());
        Files.writeString(file, "id,text\n" + String.join("", lines));

        assertEquals(new Run(0, "2500 rows were checked. Nothing was written.\n", ""), load("Note", file, "--dry-run"));
        assertEquals(
                new Run(0, "{\"type\":\"Note\",\"stored\":1300,\"unchanged\":1200,\"refused\":[]}\n", ""),
                load("Note", file, "--json"));
        assertEquals(
                Optional.of(new Note(2_499, "note 2499")),
                nodes.records(Note.KEY).blocking().get("2499"));
    }
}
