package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.Resources;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.uitto.laboratory.bench.tpcc.Kind;
import org.uitto.laboratory.bench.tpcc.Scale;

/** The PostgreSQL side of the {@link TpccBenchmark}. Each transaction is one call of a function, at READ COMMITTED. */
final class TpccDatabases implements Closeable {
    private static final int MAX_POSITIONS = 15;

    /** A way to store orders, which has its own database and its own file of SQL. */
    enum Form {
        /** The specification's nine tables. */
        TABLES,
        /** An order contains its lines, as in Uitto. */
        NESTED
    }

    private final Scale scale;

    /** Every statement is best served by an index, and planned once. */
    private final ReplicatedPostgresql servers = new ReplicatedPostgresql(
            "shared_buffers = 1GB",
            "max_wal_size = 4GB",
            "wal_keep_size = 4GB",
            "plan_cache_mode = force_generic_plan",
            "random_page_cost = 1.1",
            "jit = off",
            "enable_hashjoin = off",
            "enable_mergejoin = off");

    private final Path scripts = Files.createTempDirectory("uitto-tpcc-");

    TpccDatabases(Scale scale) throws IOException, InterruptedException {
        this.scale = scale;
    }

    static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    void load(Form form) throws IOException, InterruptedException {
        servers.administer("createdb " + nameOf(form));
        servers.sql(
                nameOf(form),
                variables() + sqlOf("data") + sqlOf(nameOf(form)) + sqlOf("transactions")
                        + "VACUUM ANALYZE; CHECKPOINT;");
    }

    /** Returns the numbers of the violated consistency conditions. */
    List<String> violations(Form form) throws IOException, InterruptedException {
        return servers.sql(nameOf(form), variables() + sqlOf("conditions"))
                .lines()
                .toList();
    }

    private String variables() {
        return """
                \\set QUIET on
                \\set warehouses %s
                \\set items %s
                \\set customers %s
                \\set delivered_orders %s
                \\set name_mask %s
                \\set skew_offset %s
                SET enable_hashjoin = on;
                """.formatted(
                        scale.warehouses(),
                        scale.items(),
                        scale.customers(),
                        scale.deliveredOrders(),
                        scale.nameSkew().mask(),
                        Scale.SKEW_OFFSET);
    }

    private static String sqlOf(String name) throws IOException {
        return Resources.toString(Resources.getResource(Scale.class, name + ".sql"), UTF_8);
    }

    Turn run(Form form, List<Kind> kinds, int warehouses, int connectionCount, int seconds)
            throws IOException, InterruptedException {
        StringBuilder files = new StringBuilder();
        for (Kind kind : kinds) {
            Path file = Files.writeString(scripts.resolve(nameOf(kind)), scriptOf(kind));
            files.append("--file='%s@%s' ".formatted(file, kind.percent));
        }
        return servers.pgbench(
                "--no-vacuum --max-tries=10 --define=warehouses=%s --client=%s %s%s"
                        .formatted(warehouses, connectionCount, files, nameOf(form)),
                "",
                seconds);
    }

    /** Returns a script of pgbench with the distributions of {@code RandomInput}. */
    private String scriptOf(Kind kind) {
        String customer =
                set("c", "CASE WHEN random(1, 100) <= 60 THEN 0 ELSE " + skewed(scale.customerSkew()) + " END")
                        + set("name", skewed(scale.nameSkew()));
        String call = "SELECT * FROM " + nameOf(kind);
        return set("w", "random(1, :warehouses)")
                + set("d", "random(1, 10)")
                + switch (kind) {
                    case NEW_ORDER ->
                        set("c", skewed(scale.customerSkew()))
                                + positions()
                                + call
                                + "(:w, :d, :c, :count, %s, %s, %s);"
                                        .formatted(array("item"), array("supplier"), array("quantity"));
                    case PAYMENT ->
                        customer + set("home", remoteOrOwn(15))
                                + set("district", "CASE WHEN :home = :w THEN :d ELSE random(1, 10) END")
                                + set("amount", "random(100, 500000)") + call
                                + "(:w, :d, :home, :district, :c, :name, :amount);";
                    case ORDER_STATUS -> customer + call + "(:w, :d, :c, :name);";
                    case DELIVERY -> set("carrier", "random(1, 10)") + call + "(:w, :carrier);";
                    case STOCK_LEVEL -> set("threshold", "random(10, 20)") + call + "(:w, :d, :threshold);";
                };
    }

    private String positions() {
        StringBuilder script = new StringBuilder(set("count", "random(5, " + MAX_POSITIONS + ")"));
        for (int i = 1; i <= MAX_POSITIONS; i++) {
            script.append(set(
                            "item" + i,
                            "CASE WHEN :count = %s AND random(1, 100) = 1 THEN %s ELSE %s END"
                                    .formatted(i, scale.items() + 1, skewed(scale.itemSkew()))))
                    .append(set("supplier" + i, remoteOrOwn(1)))
                    .append(set("quantity" + i, "random(1, 10)"));
        }
        return script.toString();
    }

    private static String array(String variable) {
        return IntStream.rangeClosed(1, MAX_POSITIONS)
                .mapToObj(i -> ":" + variable + i)
                .collect(Collectors.joining(", ", "ARRAY[", "]::int[]"));
    }

    private static String set(String variable, String expression) {
        return "\\set " + variable + " " + expression + "\n";
    }

    private static String remoteOrOwn(int percent) {
        return "CASE WHEN :warehouses > 1 AND random(1, 100) <= " + percent
                + " THEN (:w + random(0, :warehouses - 2)) % :warehouses + 1 ELSE :w END";
    }

    private static String skewed(Scale.Skew skew) {
        return "((random(0, %s) | random(%s, %s)) + %s) %% %s + %2$s"
                .formatted(skew.mask(), skew.min(), skew.max(), Scale.SKEW_OFFSET, skew.max() - skew.min() + 1);
    }

    @Override
    public void close() throws IOException {
        servers.close();
        MoreFiles.deleteRecursively(scripts);
    }
}
