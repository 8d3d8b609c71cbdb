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

/**
 * Checks binary and source compatibility with the last release, for persistence, runtime and the documented types of the
 * samples.
 */
@Tag("thorough")
@Tag("acceptance")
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

    @Test
    void breaksOnlyWhatTheChangelogLists() throws IOException {
        assertEquals(
                Set.of(
                        "org.uitto.entity.transactions.BlockingTransactions.withIdempotencyKey(java.lang.String, java.lang.String): METHOD_REMOVED",
                        "org.uitto.entity.transactions.Transactions.withIdempotencyKey(java.lang.String, java.lang.String): METHOD_REMOVED",
                        // These two are marked as internal, and the manual does not show them.
                        "org.uitto.platform.Platform.cpuTimeLimit: METHOD_ADDED_TO_INTERFACE",
                        "org.uitto.settings.SettingsReview.strictlyOf(com.typesafe.config.Config, com.typesafe.config.Config): METHOD_REMOVED"),
                compare(ReleasedJar.path(ReleasedJar.LAST), THIS_VERSION).incompatibilities(),
                "Break a program only where users gain, and put its step into the changelog");
    }

    @Test
    void addsNoPublicInternalApiTypeOutsideInternalPackages() throws IOException {
        assertEquals(
                Set.of(),
                compare(ReleasedJar.path(ReleasedJar.LAST), THIS_VERSION).newInternalApiTypes(),
                "After a release these could never be removed: move them to an internal package");
    }
}
