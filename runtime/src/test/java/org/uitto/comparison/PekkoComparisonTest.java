package org.uitto.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.uitto.comparison.ScriptRun.Outcome;
import org.uitto.internal.testing.Seeds;

/**
 * Runs generated scripts on Pekko and on Uitto, and compares events, states, and the messages of each recipient.
 * {@code -Duitto.seeds} sets the number of scripts, and {@code -Duitto.first-seed} the first seed.
 */
@Tag("thorough")
class PekkoComparisonTest {
    private static final List<Script> SCRIPTS = LongStream.iterate(
                    Long.getLong("uitto.first-seed", 1), seed -> seed + 1)
            .limit(Long.getLong("uitto.seeds", Seeds.count(8, 32)))
            .mapToObj(seed -> Script.generate(seed, Difference::isComparable))
            .toList();

    private static final Map<String, ActorSystem<Void>> SYSTEMS = new HashMap<>();

    private static Platform pekko;
    private static Platform uitto;
    private static SagaProtocol.Starter pekkoSaga;
    private static List<Outcome> expected;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        pekko = Platform.startPekko();
        SYSTEMS.put("pekko", pekko.node());
        uitto = Platform.startUitto(folder);
        SYSTEMS.put("leader", uitto.node());
        pekkoSaga = Platform.sagaForPekko(folder);
        expected = ScriptRun.runAll(SCRIPTS, pekko, pekko.node(), pekko.node());
    }

    @AfterAll
    static void stop() throws Exception {
        SYSTEMS.values().forEach(ActorSystem::terminate);
        for (ActorSystem<Void> system : SYSTEMS.values()) {
            system.getWhenTerminated().toCompletableFuture().get();
        }
    }

    @Tag(Seeds.TAG)
    @ParameterizedTest(name = "sender on {0}, recipients on {1}")
    @CsvSource({"leader,leader", "client,client", "leader,client", "client,leader", "client,second client"})
    void generatedScriptsHaveTheSameOutcome(String sender, String receiver) throws Exception {
        List<Outcome> actual = ScriptRun.runAll(SCRIPTS, uitto, system(sender), system(receiver));

        for (int i = 0; i < SCRIPTS.size(); i++) {
            assertSameOutcome(SCRIPTS.get(i), expected.get(i), actual.get(i));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSagaThatUsesItsActorHasTheSameOutcome(SagaProtocol.Variant variant) {
        SagaRun onPekko = new SagaRun(pekko.node(), pekkoSaga, variant);
        SagaRun onUitto = new SagaRun(uitto.node(), new Saga.Access(), variant);
        int variantCount = SagaProtocol.Variant.values().length;

        for (int i = 0; i < Math.max(1, SCRIPTS.size() / 32); i++) {
            long seed = Long.getLong("uitto.first-seed", 1)
                    + (long) i * variantCount
                    + List.of(SagaProtocol.Variant.values()).indexOf(variant);
            assertIterableEquals(onPekko.run(seed), onUitto.run(seed), "seed " + seed);
        }
    }

    private static ActorSystem<Void> system(String name) {
        return SYSTEMS.computeIfAbsent(name, _ -> uitto.startClient());
    }

    private static void assertSameOutcome(Script script, Outcome onPekko, Outcome onUitto) {
        List<String> asks = new ArrayList<>(onUitto.asks());
        Collections.replaceAll(asks, ScriptRun.REJECTED, Protocol.END);
        try {
            assertIterableEquals(onPekko.events(), onUitto.events(), "events");
            assertEquals(onPekko.state(), onUitto.state(), "state");
            assertIterableEquals(onPekko.received(), onUitto.received(), "messages by recipient");
            assertIterableEquals(onPekko.asks(), asks, "results of asks");
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + " in " + script, e);
        }
    }

    /** Covers the differences whose outcome does not depend on timing. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            ASK_IS_REJECTED,         THROW,                    end,             rejected
            ASK_IS_REJECTED,         UNHANDLED,                end,             rejected
            TELL_BEFORE_EXCEPTION,   TELL THROW,               0.0:TELL,        rejected
            TELL_BEFORE_EXCEPTION,   TELL PERSIST_INVALID,     0.0:TELL,        rejected
            EXCEPTION_IN_THEN_RUN,   THEN_THROW THEN_REPLY,    end,             0.1:THEN_REPLY
            EXCEPTION_IN_THEN_REPLY, PERSIST THEN_REPLY_THROW, 0.0:PERSIST end, rejected
            """)
    void anIntendedDifferenceExists(Difference difference, String actions, String onPekko, String onUitto)
            throws Exception {
        Script.Handler handler = new Script.Handler(Stream.of(actions.split(" "))
                .map(action -> Script.Action.valueOf(action).to(Script.Target.REPLY_TO))
                .toList());
        Script ask = new Script(difference.name(), List.of(new Script.Send(List.of(handler), true, List.of(0))));

        assertEquals(onPekko, eventsAndReply(ask, pekko));
        assertEquals(onUitto, eventsAndReply(ask, uitto));
    }

    private static String eventsAndReply(Script script, Platform platform) throws Exception {
        Outcome outcome = ScriptRun.runAll(List.of(script), platform, platform.node(), platform.node())
                .getFirst();
        return Stream.concat(outcome.events().stream(), outcome.asks().stream())
                .map(text -> text.replaceFirst(" .*", ""))
                .collect(Collectors.joining(" "));
    }

    @Test
    void theMigrationGuideListsTheSameDifferences() throws IOException {
        List<String> situations = Files.readAllLines(Path.of("../docs/reference/migration.md")).stream()
                .dropWhile(line -> !line.startsWith("| Situation |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> row.substring(2, row.indexOf(" | ")))
                .toList();

        assertEquals(
                Stream.of(Difference.values())
                        .map(difference -> difference.situation)
                        .toList(),
                situations);
    }
}
