package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.ApiList;

/** Checks that the listed API types are compatible with the last release, as binaries and as sources. */
@Tag("thorough")
@Tag("acceptance")
class ReleasedApiTest {
    /** The records that Uitto returns gain components, so their constructors are not part of the API. */
    private static final Pattern RESULT_CONSTRUCTOR =
            Pattern.compile("[\\w.]+(Status|Summary|Report|Outcome)(\\$\\w+)?\\(.*\\): CONSTRUCTOR_REMOVED");

    private static final List<String> THIS_VERSION = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !entry.endsWith("test-classes"))
            .toList();

    @Test
    void breaksOnlyWhatTheChangelogLists() throws IOException {
        ApiComparison comparison =
                new ApiComparison(List.of(ReleasedJar.path(ReleasedJar.LAST)), THIS_VERSION, ApiList.read()::covers);

        assertEquals(
                Set.of(
                        "org.uitto.entity.records.RecordCommand$Create.mayLackRemovedFields(): METHOD_REMOVED",
                        "org.uitto.entity.records.RecordCommand$Create.overwritesValues(): METHOD_REMOVED",
                        "org.uitto.entity.records.RecordCommand$Replace.mayLackRemovedFields(): METHOD_REMOVED",
                        "org.uitto.kryo.UnreadableBytesException.unknown(): METHOD_REMOVED",
                        "org.uitto.backup.RestoreChoice(java.util.Map, java.util.OptionalInt): CONSTRUCTOR_REMOVED",
                        "org.uitto.backup.RestoreChoice(java.util.Map, java.util.OptionalInt, boolean): CONSTRUCTOR_REMOVED",
                        "org.uitto.log.Configuration(java.util.SortedSet, java.util.SortedSet, java.util.SortedSet, java.util.SortedMap): CONSTRUCTOR_REMOVED",
                        "org.uitto.log.MembershipChange(java.util.SortedMap, java.util.SortedMap, java.util.SortedSet, boolean): CONSTRUCTOR_REMOVED",
                        "org.uitto.entity.transactions.BlockingTransactions.withIdempotencyKey(java.lang.String, java.lang.String): METHOD_REMOVED",
                        "org.uitto.entity.transactions.Transactions.withIdempotencyKey(java.lang.String, java.lang.String): METHOD_REMOVED"),
                comparison.incompatibilities().stream()
                        .filter(RESULT_CONSTRUCTOR.asMatchPredicate().negate())
                        .collect(Collectors.toSet()),
                "Break a program only where users gain, and put its step into the changelog");
    }
}
