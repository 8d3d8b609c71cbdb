package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlDatabase.ResultLimits;
import org.uitto.tools.sql.SqlFailure;

/** The limits of the console's database. */
class DuckDbTest {
    private static final ResultLimits LIMITS = new ResultLimits(Duration.ofSeconds(60), 2, 5);

    private final SqlDatabase database = SqlDatabase.open(new SqlDatabase.Limits(64 << 20, "--sql-memory", true));

    @AfterEach
    void close() {
        database.close();
    }

    private List<String> column(String query, ResultLimits limits) {
        List<String> cells = new ArrayList<>();
        database.query(query, false, Optional.of(limits), row -> cells.add(String.valueOf(row.getFirst())));
        return cells;
    }

    private void assertRefused(String reason, String query, ResultLimits limits) {
        SqlFailure failure = assertThrows(SqlFailure.class, () -> column(query, limits));
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
    }

    @Test
    void readsNoFileAndChangesNoSetting(@TempDir Path folder) throws IOException {
        String file = DuckDb.literal(
                Files.writeString(folder.resolve("a.csv"), "a\n1\n").toString());

        assertRefused("read_text", "from read_text(" + file + ")", LIMITS);
        assertRefused("disabled by configuration", "from " + file, LIMITS);
        assertRefused("enable_logging", "from enable_logging()", LIMITS);
        assertRefused("Only SELECT", "set memory_limit = '1TB'", LIMITS);
        for (String setting : List.of("autoinstall_known_extensions", "autoload_known_extensions")) {
            assertEquals(List.of("false"), column("select current_setting('" + setting + "')", LIMITS));
        }
    }

    @Test
    void refusesToRoundNestedDecimalsUnlessTheQueryCastsThem() {
        assertRefused("DECIMAL(38, 3)", "select coalesce([{a: sum(0.125)}], [{a: sum(1.5)}])", LIMITS);
        assertEquals(List.of("0.1"), column("select sum(0.125)::Numeric( 38, 1 )", LIMITS));
    }

    @Test
    void cutsRowsAndCellsButKeepsTheOrder() {
        assertEquals(
                List.of("29999\u2026", "29999\u2026"),
                column("from range(300000) order by 1 desc -- a comment", LIMITS));
        assertEquals(List.of("99999", "99998"), column("from range(100000) order by 1 desc", LIMITS));
    }

    @Test
    @Tag("thorough")
    void endsAQueryAtTheLimitsOfTimeAndMemory() {
        assertRefused(
                "longer than 1 s",
                "select sum(hash(range)) from range(1000000000000)",
                new ResultLimits(Duration.ofSeconds(1), 2, 5));
        assertRefused("--sql-memory", "select len(list(range)) from range(50000000)", LIMITS);
        assertEquals(List.of("1"), column("select 1", LIMITS));
    }
}
