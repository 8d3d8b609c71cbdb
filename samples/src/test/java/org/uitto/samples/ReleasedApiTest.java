package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks binary and source compatibility with all releases, for persistence, runtime and the documented types of the
 * samples. {@code .ci/api} builds the releases and runs it.
 */
@Tag("thorough")
class ReleasedApiTest {
    private static final Pattern LIBRARY_TYPE =
            Pattern.compile("org\\.uitto\\.(?!samples\\.|tools\\.|laboratory\\.).*");

    /** The types of the samples that a released page or configuration file names, with their nested types. */
    private static final Pattern SAMPLE_TYPE = Pattern.compile("org\\.uitto\\.(samples|tools|laboratory).*\\.("
            + ("EmbeddedRedis EmbeddedEtcd SettingsRefused Account AppendLog BalanceView ClusterPage Counter Fault "
                            + "Guard KeyedStore KeyedStoreRegistrar LargeStore LargeStoreRegistrar LogFailure LogMessage LoopbackPorts "
                            + "Main Nemesis Operate OperatorCommand SameOriginFilter WebAddress PageActions PeerClient PeerNode RedisRegistrar Schedule "
                            + "Seats SlowJournal StoreRegistrar Teller Testbed TextEntity")
                    .replace(' ', '|')
            + ")(\\$.*)?");

    private static final List<String> THIS_VERSION = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes"))
            .toList();

    private static ApiComparison compare(String releasedJar, List<String> later) throws IOException {
        return new ApiComparison(
                List.of(releasedJar), later, LIBRARY_TYPE.asMatchPredicate().or(SAMPLE_TYPE.asMatchPredicate()));
    }

    private static void assertCompatible(Set<String> incompatibilities) {
        // Release 0.3 widened the bound of its type parameter, which every call still satisfies.
        incompatibilities.remove(
                "org.uitto.replicated.SignalHandler$Builder.onSignal(java.lang.Class, java.util.function.BiConsumer): CLASS_GENERIC_TEMPLATE_CHANGED");
        assertEquals(
                "",
                String.join("\n", incompatibilities),
                "Released programs may use these: keep them and deprecate them");
    }

    /** Release 0.2 made some engine types and members internal. */
    @Test
    void keepsWhatTheSecondReleaseKeptOfTheFirst() throws IOException {
        Set<String> incompatibilities =
                compare(ReleasedJar.path(), THIS_VERSION).incompatibilities();
        for (String change :
                compare(ReleasedJar.path(), List.of(ReleasedJar.pathOfSecond())).incompatibilities()) {
            String removed = change.substring(0, change.indexOf(':'));
            String members = change.endsWith("CLASS_REMOVED") ? "[.(: ].*" : ":.*";
            incompatibilities.removeIf(
                    Pattern.compile(Pattern.quote(removed) + members).asMatchPredicate());
        }

        assertCompatible(incompatibilities);
    }

    @ParameterizedTest
    @MethodSource("org.uitto.samples.ReleasedDataTest#laterReleases")
    void keepsTheApiOfALaterRelease(int release) throws IOException {
        assertCompatible(compare(ReleasedJar.path(release), THIS_VERSION).incompatibilities());
    }

    @Test
    void addsNoPublicInternalApiTypeOutsideInternalPackages() throws IOException {
        assertEquals(
                Set.of(),
                compare(ReleasedJar.path(ReleasedJar.LAST), THIS_VERSION).newInternalApiTypes(),
                "After a release these could never be removed: move them to an internal package");
    }
}
