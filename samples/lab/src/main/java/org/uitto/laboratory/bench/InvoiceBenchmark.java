package org.uitto.laboratory.bench;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.internal.Folders;
import org.uitto.tools.cli.OperatorCommand;
import org.uitto.tools.server.LoopbackPorts;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times SQL, an export and a procedure over all invoices on three local nodes, and the latency of writes meanwhile. */
@Command(name = "InvoiceBenchmark", mixinStandardHelpOptions = true, showDefaultValues = true)
public final class InvoiceBenchmark implements Callable<Integer> {
    record Customer(String name) implements KryoSerializable {}

    record Line(String sku, int quantity, BigDecimal price) implements KryoSerializable {}

    record Invoice(String customer, String reference, Instant issued, boolean paid, List<Line> lines)
            implements KryoSerializable {
        BigDecimal due() {
            BigDecimal sum = BigDecimal.ZERO;
            for (Line line : paid ? List.<Line>of() : lines) {
                sum = sum.add(line.price().multiply(BigDecimal.valueOf(line.quantity())));
            }
            return sum;
        }
    }

    record Visit(long number) implements KryoSerializable {}

    record Total(BigDecimal due) implements KryoSerializable {}

    record TotalDue() implements Procedure<Total> {
        @Override
        public Total run(Transaction tx) {
            return new Total(
                    tx.stream(INVOICE).map(each -> each.getValue().due()).reduce(BigDecimal.ZERO, BigDecimal::add));
        }
    }

    private static final EntityTypeKey<RecordCommand<Customer>> CUSTOMER = RecordBehavior.typeKey("Customer");
    private static final EntityTypeKey<RecordCommand<Invoice>> INVOICE = RecordBehavior.typeKey("Invoice");
    private static final EntityTypeKey<RecordCommand<Visit>> VISIT = RecordBehavior.typeKey("Visit");
    private static final String QUERY =
            "select c.name, count(*) from Invoice i join Customer c on c.id = i.customer where not i.paid group by 1";
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int CUSTOMER_COUNT = 5_000;
    private static final int LOADS_IN_FLIGHT = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Option(names = "--invoices", description = "Their number.")
    private int count = 1_000_000;

    @Option(names = "--store", description = "heap or disk.")
    private String store = "heap";

    @Option(names = "--rate", description = "The writes per second during each measurement.")
    private int rate = 1_000;

    @Option(names = "--warm-up", description = "The seconds of writes before the first measurement.")
    private int warmUpSeconds = 60;

    @Option(names = "--rounds", description = "How often each read runs.")
    private int rounds = 3;

    @Option(names = "--jvm", split = " ", description = "The options of the nodes.")
    private List<String> nodeOptions = List.of("-Xmx1g");

    @Option(names = "--operator-jar", description = "The class path of the operator's commands, with DuckDB.")
    private String operatorJar = "runtime/sql/target/uitto-sql.jar";

    @Option(
            names = "--nice",
            description = "Gives the operator's commands the lowest priority, because they belong on another machine.")
    private boolean isNice;

    @Option(names = "--node", hidden = true)
    private @Nullable File nodeConfig;

    private final Recorder latencies = new Recorder(3);
    private final AtomicLong failureCount = new AtomicLong();
    private volatile boolean isDone;
    private Path folder = Path.of("");

    /** Runs the benchmark; {@code --help} lists the options. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new InvoiceBenchmark()).execute(args));
    }

    private static ActorSystem<Void> start(File config) {
        return ActorSystem.create(Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseFile(config)));
    }

    @Override
    public Integer call() throws Exception {
        if (nodeConfig != null) {
            ClusterSharding sharding = ClusterSharding.get(start(nodeConfig));
            sharding.init(Entity.of(CUSTOMER, context -> new RecordBehavior<Customer>(context) {}));
            sharding.init(Entity.of(INVOICE, context -> new RecordBehavior<Invoice>(context) {}));
            sharding.init(Entity.of(VISIT, context -> new RecordBehavior<Visit>(context) {}));
            var _ = System.in.read(); // Returns when the benchmark's process has ended.
            Runtime.getRuntime().halt(0);
        }
        folder = Files.createTempDirectory("uitto-invoices");
        List<Process> nodes = new ArrayList<>();
        try {
            startNodes(nodes);
            measure(start(folder.resolve("client.conf").toFile()));
        } finally {
            nodes.forEach(node -> node.destroyForcibly().onExit().join());
            Folders.delete(folder);
        }
        return failureCount.get() == 0 ? 0 : 1;
    }

    private void startNodes(List<Process> nodes) throws IOException {
        String common =
                "include required(classpath(\"uitto.conf\"))\nuitto.proxy.give-up-after = 120 s\npekko.loglevel = WARNING\n";
        List<String> addresses = NODES.stream()
                .map(_ -> "\"127.0.0.1:" + LoopbackPorts.one() + "\"")
                .toList();
        String members = NODES.stream()
                .map(node -> "uitto.members." + node + " = " + addresses.get(NODES.indexOf(node)) + "\n")
                .collect(Collectors.joining());
        Files.writeString(folder.resolve("client.conf"), common + "uitto.contact-points = " + addresses);
        for (String node : NODES) {
            Path config = Files.writeString(
                    folder.resolve(node + ".conf"),
                    common
                            + members
                            + "uitto { node = %s, data-directory = %s, entities.store = %s }"
                                    .formatted(
                                            node,
                                            ConfigUtil.quoteString(
                                                    folder.resolve(node).toString()),
                                            store));
            nodes.add(java(
                            nodeOptions,
                            System.getProperty("java.class.path"),
                            InvoiceBenchmark.class,
                            "--node",
                            config.toString())
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .start());
        }
    }

    private static ProcessBuilder java(List<String> options, String classPath, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, main.getName()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    }

    private static Invoice invoice(int number) {
        return new Invoice(
                "c" + number % CUSTOMER_COUNT,
                "2026-01-0" + (1 + number % 9),
                Instant.ofEpochSecond(1_790_000_000L + number, 123_456_789),
                number % 3 == 0,
                List.of(
                        new Line("s" + number % 977, 1 + number % 5, new BigDecimal("19.99")),
                        new Line("s1", 1, new BigDecimal("0.10"))));
    }

    private static <T> void load(Records<T> records, String prefix, int count, IntFunction<T> value) {
        for (int first = 0; first < count; first += LOADS_IN_FLIGHT) {
            IntStream.range(first, Math.min(count, first + LOADS_IN_FLIGHT))
                    .mapToObj(number ->
                            records.create(prefix + number, value.apply(number)).toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void measure(ActorSystem<?> client) throws Exception {
        load(Records.of(client, CUSTOMER), "c", CUSTOMER_COUNT, number -> new Customer("Customer " + number));
        load(Records.of(client, INVOICE), "", count, InvoiceBenchmark::invoice);
        BigDecimal due = IntStream.range(0, count)
                .mapToObj(number -> invoice(number).due())
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        long unpaidCount = IntStream.range(0, count)
                .filter(number -> !invoice(number).paid())
                .count();
        Records<Visit> visits = Records.of(client, VISIT);
        visits.blocking().get("0");
        Thread writer = new Thread(() -> write(visits));
        writer.setDaemon(true);
        writer.start();
        Thread.sleep(warmUpSeconds * 1_000L);

        System.out.printf(
                Locale.ROOT, "%-12s %9s %15s %16s%n", "read", "seconds", "invoices per s", "p99 of writes ms");
        for (int round = 0; round < rounds; round++) {
            time("none", () -> {
                Thread.sleep(Math.min(10, warmUpSeconds) * 1_000L);
                return true;
            });
            time(
                    "procedure",
                    () -> 0
                            == due.compareTo(Transactions.of(client)
                                    .withTimeout(TIMEOUT)
                                    .blocking()
                                    .read(new TotalDue())
                                    .due()));
            time(
                    "uitto sql",
                    () -> unpaidCount
                            == operate(
                                    lines -> lines.skip(1)
                                            .mapToLong(line -> Long.parseLong(line.split(",", -1)[1]))
                                            .sum(),
                                    "sql",
                                    QUERY,
                                    "--csv"));
            time("uitto export", this::export);
        }
        isDone = true;
        writer.join();
        System.out.println("Without writes:");
        for (int round = 0; round < rounds; round++) {
            time("uitto export", this::export);
        }
        System.out.println("Failed writes: " + failureCount.get());
    }

    private boolean export() throws IOException, InterruptedException {
        return count == operate(Stream::count, "export", "Invoice");
    }

    /** A latency counts from the time at which its write was due. */
    private void write(Records<Visit> visits) {
        long startNanos = System.nanoTime();
        for (long number = 0; !isDone; number++) {
            long dueNanos = startNanos + number * 1_000_000_000L / rate;
            while (System.nanoTime() < dueNanos) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            visits.create(Long.toString(number), new Visit(number)).whenComplete((_, failure) -> {
                latencies.recordValue(System.nanoTime() - dueNanos);
                failureCount.addAndGet(failure == null ? 0 : 1);
            });
        }
    }

    /** @param read returns whether its result is exact */
    private void time(String name, Callable<Boolean> read) throws Exception {
        latencies.reset();
        long startNanos = System.nanoTime();
        if (!read.call()) {
            throw new IllegalStateException("The result of " + name + " is wrong");
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%-12s %9.2f %15s %16.1f%n",
                name,
                seconds,
                name.equals("none") ? "" : Math.round(count / seconds),
                latencies.getIntervalHistogram().getValueAtPercentile(99) / 1e6);
    }

    /** Runs a command in a new process, with the options of {@code config/uitto}. */
    private long operate(ToLongFunction<Stream<String>> summary, String... command)
            throws IOException, InterruptedException {
        String[] arguments = Stream.concat(
                        Stream.of(command),
                        Stream.of("--config", folder.resolve("client.conf").toString()))
                .toArray(String[]::new);
        ProcessBuilder builder = java(
                List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), operatorJar, OperatorCommand.class, arguments);
        if (isNice) {
            builder.command().addAll(0, List.of("nice", "-n", "19"));
        }
        Process process = builder.start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            long result = summary.applyAsLong(output.lines());
            if (process.waitFor() != 0) {
                throw new IllegalStateException(command[0] + " has failed with " + operatorJar + " (--operator-jar)");
            }
            return result;
        }
    }
}
