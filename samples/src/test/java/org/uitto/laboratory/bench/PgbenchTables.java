package org.uitto.laboratory.bench;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The PostgreSQL side of the {@link TransactionBenchmark}: a database with pgbench's tables for each number of branches. */
final class PgbenchTables implements Closeable {
    private static final String FUNCTION = """
            CREATE FUNCTION book(account int, teller int, branch int, amount int) RETURNS int LANGUAGE plpgsql AS $$
            DECLARE
                result int;
            BEGIN
                INSERT INTO pgbench_history (aid, tid, bid, delta, mtime) VALUES (account, teller, branch, amount, now());
                UPDATE pgbench_accounts SET abalance = abalance + amount WHERE aid = account RETURNING abalance INTO result;
                UPDATE pgbench_tellers SET tbalance = tbalance + amount WHERE tid = teller;
                UPDATE pgbench_branches SET bbalance = bbalance + amount WHERE bid = branch;
                RETURN result;
            END $$;
            """;

    private static final String VARIABLES = """
            \\set account random(1, 100000 * :scale)
            \\set teller random(1, 10 * :scale)
            \\set branch random(1, :scale)
            \\set amount random(-5000, 5000)
            """;

    private static final String SUMS = """
            SELECT sum(abalance) FROM pgbench_accounts;
            SELECT sum(tbalance) FROM pgbench_tellers;
            SELECT sum(bbalance) FROM pgbench_branches;
            """;

    /** A way to write the transaction. The built-in script has seven round trips, and the others have one. */
    enum Form {
        BUILT_IN("built-in script", ""),
        FUNCTION("function", "SELECT book(:account, :teller, :branch, :amount);"),
        CTE("CTE", """
                WITH logged AS (INSERT INTO pgbench_history (aid, tid, bid, delta, mtime) VALUES (:account, :teller, :branch, :amount, now())),
                     branches AS (UPDATE pgbench_branches SET bbalance = bbalance + :amount WHERE bid = :branch),
                     tellers AS (UPDATE pgbench_tellers SET tbalance = tbalance + :amount WHERE tid = :teller)
                UPDATE pgbench_accounts SET abalance = abalance + :amount WHERE aid = :account RETURNING abalance;
                """);

        final String label;
        private final String statement;

        Form(String label, String statement) {
            this.label = label;
            this.statement = statement;
        }
    }

    /** The default of 128 MB would not hold ten branches. */
    private final ReplicatedPostgresql servers = new ReplicatedPostgresql("shared_buffers = 512MB");

    PgbenchTables() throws IOException, InterruptedException {}

    private static String database(int branchCount) {
        return "branches" + branchCount;
    }

    void create(int branchCount) throws IOException, InterruptedException {
        String database = database(branchCount);
        servers.administer("createdb %1$s && pgbench --initialize --scale=%2$s %1$s".formatted(database, branchCount));
        servers.sql(database, FUNCTION + "CHECKPOINT;");
    }

    /** Before it measures, pgbench vacuums the tellers and the branches, and empties the history. */
    Turn run(Form form, int branchCount, int connectionCount, int seconds) throws IOException, InterruptedException {
        boolean isBuiltIn = form == Form.BUILT_IN;
        return servers.pgbench(
                "%s --client=%s %s"
                        .formatted(
                                isBuiltIn ? "--builtin=tpcb-like" : "--file=- --scale=" + branchCount,
                                connectionCount,
                                database(branchCount)),
                isBuiltIn ? "" : VARIABLES + form.statement + "\n",
                seconds);
    }

    /** Returns the sums of the accounts, the tellers and the branches. */
    List<Long> sums(int branchCount) throws IOException, InterruptedException {
        return Stream.of(servers.sql(database(branchCount), SUMS).strip().split("\n", -1))
                .map(Long::valueOf)
                .toList();
    }

    @Override
    public void close() throws IOException {
        servers.close();
    }
}
