package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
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
import org.uitto.tools.sql.ResultPrinter;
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
    void aCastOrACommentElsewhereAllowsNoRounding() {
        for (String first : List.of("sum(10.25)::decimal(38, 2)", "sum(10.25) /* decimal(38, 2) */")) {
            assertRefused("DECIMAL(38, 6)", "select " + first + " union all select sum(0.004999)", LIMITS);
        }
        assertRefused("DECIMAL(38, 3)", "select coalesce(sum(0.125), sum(1.5))::decimal(38, 1)", LIMITS);
        assertEquals(
                List.of("0.1"),
                column(
                        "with t(x) as (select 0.125) select x::decimal(38, 1) from t group by x::decimal(38, 1)",
                        LIMITS));
    }

    @Test
    void checksTheDecimalsOfAQueryThatReadsFiles(@TempDir Path folder) throws IOException {
        String csv = DuckDb.literal(
                Files.writeString(folder.resolve("rates.csv"), "a\n1\n").toString());
        String json = DuckDb.literal(
                Files.writeString(folder.resolve("rates.json"), "{\"a\":1}").toString());
        try (SqlDatabase open = SqlDatabase.open(new SqlDatabase.Limits(0, "--memory", false))) {
            open.writeParquet("select 1 as a", folder.resolve("rates.parquet"));
            for (String source : List.of(
                    csv,
                    json,
                    DuckDb.literal(folder.resolve("rates.parquet").toString()),
                    "read_csv(" + csv + ", header = true) rates",
                    "(with t as (from " + csv + " r(b)) select b as a from t, unnest([t.b])) rates")) {
                String query = "select sum(10.25)%s from " + source.replace("%", "%%")
                        + " where rates.a = 1 union all select sum(0.004999) order by 1";
                List<String> cells = new ArrayList<>();

                SqlFailure failure = assertThrows(SqlFailure.class, () -> open.fieldsOf(query.formatted("")));
                open.query(
                        query.formatted("::decimal(38, 6)"),
                        false,
                        Optional.empty(),
                        row -> cells.add(String.valueOf(row.getFirst())));

                assertTrue(String.valueOf(failure.getMessage()).contains("DECIMAL(38, 6)"), failure::toString);
                assertEquals(List.of("0.004999", "10.250000"), cells);
            }
        }
    }

    @Test
    void refusesToRoundTheStepsOfARecursionOrTheDefaultOfAWindow() {
        String query = "with recursive r(n, v) as (select 1, %s union all select n + 1, %s from r where n < 2)"
                + " select v from r where n = 2";

        assertRefused("both parts", query.formatted("0", "v + 0.25"), LIMITS);
        assertRefused("both parts", query.formatted("1.5", "v * 1.5"), LIMITS);
        assertRefused("would round", "select lag(1.5, 1, 0.125) over ()", LIMITS);
        assertEquals(List.of("0.25"), column(query.formatted("0::decimal(9, 2)", "v + 0.25"), LIMITS));
        assertEquals(List.of("2.3"), column(query.formatted("1.5", "(v * 1.5)::decimal(2, 1)"), LIMITS));
        assertEquals(List.of("3"), column(query.formatted("2", "(v * 1.4)::int"), LIMITS));
    }

    @Test
    void readsSeveralFilesWithTheirNamesUnlessOneWouldBeRounded(@TempDir Path folder) {
        try (SqlDatabase open = SqlDatabase.open(new SqlDatabase.Limits(0, "--memory", false))) {
            open.writeParquet("select 10.25::decimal(19, 2) as fee", folder.resolve("1.parquet"));
            open.writeParquet("select 0.004999::decimal(19, 6) as fee", folder.resolve("2.parquet"));
            String files = DuckDb.literal(folder + "/*.parquet");
            List<String> rows = new ArrayList<>();

            open.query(
                    "select parse_filename(f.filename), file_row_number, * from read_parquet(" + files
                            + ", union_by_name = true) f order by 1",
                    false,
                    Optional.empty(),
                    row -> rows.add(row.toString()));

            assertEquals(List.of("[1.parquet, 0, 10.250000]", "[2.parquet, 0, 0.004999]"), rows);
            for (String source : List.of(files, "read_parquet([" + files + "])")) {
                SqlFailure failure = assertThrows(SqlFailure.class, () -> open.fieldsOf("from " + source));
                assertTrue(String.valueOf(failure.getMessage()).contains("round the column fee"), failure::toString);
            }
        }
    }

    @Test
    void doesNotIgnoreTheOffsetOfALiteral() {
        String query = "select count(*) from (values ('2026-01-01 03:00:00'::timestamp_ns)) t(x) where x ";

        assertRefused("ignore the offset", query + "= '2026-01-01T12:00:00+09:00'", LIMITS);
        assertRefused("ignore the offset", query + "between '2026-01-01' and '2026-01-01 02:30:00.5-00:30'", LIMITS);
        for (String same : List.of(
                "'2026-01-01T12:00:00+09:00'::TIMESTAMPTZ::TIMESTAMP",
                "'2026-01-01T03:00:00Z'",
                "'2026-01-01 03:00:00+00:00'")) {
            assertEquals(List.of("1"), column(query + "= " + same, LIMITS));
        }
    }

    @Test
    void namesTheKeywordThatNeedsQuotes() {
        assertRefused("quotes: \"Order\"", "select * from Order", LIMITS);
        assertRefused("quotes: \"order\"", "select order from t", LIMITS);
        assertRefused("quotes: \"from\"", "select id, from, to from t", LIMITS);
    }

    @Test
    void takesALiteralBeyondTheRangeOfADouble() {
        assertEquals(List.of("inf"), column("select 1e400", LIMITS));
    }

    @Test
    void refusesAMedianThatWouldBeRounded() {
        String from = " from (values (10.25), (0.00)) t(x)";
        for (String median : List.of("median(x)", "quantile_cont(x, [0.5])", "median(x) over ()")) {
            assertRefused("quantile_disc", "select " + median + from, LIMITS);
        }
        assertEquals(List.of("5.125"), column("select median(x::double)" + from, LIMITS));
        assertEquals(List.of("0.00"), column("select quantile_disc(x, 0.5)" + from, LIMITS));
        assertEquals(List.of("x"), column("summarize select x" + from, LIMITS));
    }

    private String json(String query) {
        List<String> lines = new ArrayList<>();
        ResultPrinter printer = new ResultPrinter(ResultPrinter.Format.JSON, database.fieldsOf(query), lines::add);
        database.query(query, true, Optional.empty(), printer::add);
        return String.join("\n", lines);
    }

    @Test
    void writesNumbersAsJsonWithTheirOwnDigits() {
        assertEquals(
                "{'a':0.333,'b':-0.30,'c':0.1,'d':[{'a FLOAT,':0.1}],'e':['NaN','-Infinity'],'f':'NaN','g':null}"
                        .replace('\'', '"'),
                json("""
                        select 0.333::decimal(3, 3) a, -0.3::decimal(2, 2) b, 0.1::float c, [{'a FLOAT,': 0.1::float}] d,
                        ['nan'::float, '-inf'] e, 'NaN' f, null g"""));
    }

    @Test
    void dropsTheTrailingCommaOfAJsonValue() {
        assertEquals("{\"a\":[1]}", json("select '[1,]'::json a"));
    }

    @Test
    void writesValidJsonForEachTypeOfDuckDb() throws IOException {
        try (SqlDatabase open = SqlDatabase.open(new SqlDatabase.Limits(0, "--memory", false))) {
            String query = "select *, [0.1::decimal(38, 38)] as fractions from test_all_types()";
            List<SqlDatabase.Field> fields = open.fieldsOf(query);
            List<String> lines = new ArrayList<>();

            open.query(
                    query,
                    true,
                    Optional.empty(),
                    new ResultPrinter(ResultPrinter.Format.JSON, fields, lines::add)::add);

            assertEquals(3, lines.size());
            for (String line : lines) {
                assertEquals(fields.size(), new ObjectMapper().readTree(line).size());
            }
        }
    }

    @Test
    void anErrorQuotesOnlyWhatTheOperatorHasWritten() {
        assertRefused("LINE 1: select nam", "select nam", LIMITS);
        SqlFailure failure = assertThrows(
                SqlFailure.class, () -> column("select 1, 2, 3, 4, y::int from (values ('a')) t(y)", LIMITS));
        assertTrue(String.valueOf(failure.getMessage()).endsWith("from source column y"), failure::toString);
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
