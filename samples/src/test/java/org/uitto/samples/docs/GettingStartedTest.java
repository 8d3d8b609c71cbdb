package org.uitto.samples.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.samples.Certificates;

/** {@code docs/guide/getting-started.md} works as written: its files are compiled, and its nodes run. */
@Timeout(300)
@Tag("acceptance")
class GettingStartedTest {
    /** A node that transfers 30 cents from Anna to Bert for each line of its input. */
    private static final String TRANSFERS = """
            package com.example;

            import org.apache.pekko.actor.typed.ActorSystem;
            import org.apache.pekko.actor.typed.javadsl.Behaviors;
            import org.uitto.entity.ClusterSharding;
            import org.uitto.entity.Entity;
            import org.uitto.entity.records.Tables;
            import org.uitto.entity.transactions.Transactions;

            public final class Transfers {
                public static void main(String[] args) {
                    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "uitto");
                    Tables.init(system, Poll.Choice.class);
                    ClusterSharding sharding = ClusterSharding.get(system);
                    sharding.init(Entity.of(Wallet.KEY, context -> new Wallet()));
                    var anna = sharding.entityRefFor(Wallet.KEY, "anna");
                    var bert = sharding.entityRefFor(Wallet.KEY, "bert");
                    for (var input = new java.util.Scanner(System.in); input.hasNextLine(); input.nextLine()) {
                        Transactions.of(system).<Wallet.Balance>submit(tx -> {
                            tx.write(anna, replyTo -> new Wallet.Deposit(-30, replyTo.narrow()));
                            return tx.write(bert, replyTo -> new Wallet.Deposit(30, replyTo));
                        }).whenComplete((balance, failure) -> System.out.println(
                                "Transfer: " + (failure == null ? balance : failure)));
                    }
                }
            }
            """;

    private final Tutorial tutorial = new Tutorial();

    @TempDir
    private Path folder = Path.of("");

    @Tag("thorough")
    @Test
    void threeNodesShareThePollAndThenTheWallet() throws IOException, InterruptedException {
        compile();
        createDirectories("NODE=a");
        List<String> names = List.of("a", "b", "c");
        List<Process> nodes = new ArrayList<>();
        try {
            // The first node is alone for longer than a live query waits, as when a reader opens the terminals slowly.
            nodes.add(startMember("a", "Poll", "-Duitto.proxy.give-up-after=3s"));
            nodes.getFirst().outputWriter(UTF_8).append("early\n").flush();
            waitAtMost(Duration.ofMinutes(2))
                    .timeoutMessage(() -> read("a"))
                    .until(() -> read("a").contains("NotLeader"));
            nodes.add(startMember("b", "Poll"));
            nodes.add(startMember("c", "Poll"));
            Tutorial.vote(nodes.get(1), output("b"), 1);
            Tutorial.vote(nodes.get(2), output("c"), 2);
            Tutorial.awaitVotes(output("a"), 2);
            nodes.getFirst().destroyForcibly().waitFor();
            Tutorial.vote(nodes.get(1), output("b"), 3);
            Tutorial.awaitVotes(output("c"), 3);

            kill(nodes);
            for (String node : names) {
                nodes.add(startMember(node, "Node"));
            }
            for (int i = 0; i < 3; i++) {
                assertEquals(
                        "The balance is " + (i + 1) * 100, Tutorial.deposit(nodes.get(i), output(names.get(i)), 100));
            }
        } finally {
            kill(nodes);
        }
    }

    private Process startMember(String node, String main, String... options) throws IOException {
        Stream<String> rest = Stream.of("-Dconfig.resource=three-nodes.conf", "com.example." + main);
        return start(
                node,
                Map.of("NODE", node),
                Stream.concat(Stream.of(options), rest).toArray(String[]::new));
    }

    private static void kill(List<Process> nodes) throws InterruptedException {
        while (!nodes.isEmpty()) {
            nodes.removeLast().destroyForcibly().waitFor();
        }
    }

    @Tag("thorough")
    @Test
    void oneNodeWithOneLineOfConfigurationKeepsItsVotes() throws IOException, InterruptedException {
        compile();
        assertEquals(
                1,
                Files.readAllLines(folder.resolve("src/main/resources/application.conf"))
                        .size());
        Process refused = start("refused", Map.of(), tutorial.freePortOption(), "com.example.Poll");
        try {
            waitAtMost(Duration.ofMinutes(2))
                    .timeoutMessage(() -> read("refused"))
                    .until(() -> read("refused")
                            .contains("mkdir -p " + folder.toRealPath().resolve("data")));
        } finally {
            refused.destroyForcibly().waitFor();
        }
        createDirectories("mkdir data");

        for (int vote = 1; vote <= 2; vote++) {
            Process node = start("single", Map.of(), tutorial.freePortOption(), "com.example.Poll");
            try {
                Tutorial.vote(node, output("single"), vote);
                assertFalse(read("single").contains("@KeepEvents"), () -> read("single"));
                assertFalse(read("single").contains("WARNING:"), () -> read("single"));
                assertFalse(read("single").contains("SLF4J"), () -> read("single"));
            } finally {
                node.destroyForcibly().waitFor();
            }
        }
    }

    /** The file of the deployment page replaces the tutorial's {@code application.conf}. */
    @Tag("thorough")
    @Test
    void theProductionConfigurationSupportsTransactions() throws IOException, InterruptedException {
        compile(Files.writeString(folder.resolve("Transfers.java"), TRANSFERS));
        String shown =
                Block.with("docs/operate/deployment.md", "cluster = \"shop\"").text();
        Certificates.create(folder.resolve("tls"), "a", "b", "c");
        Files.copy(Path.of("../config/tls.conf"), folder.resolve("tls.conf"));
        List<Process> nodes = new ArrayList<>();
        try {
            for (String node : List.of("a", "b", "c")) {
                String settings = shown.replaceAll("10\\.0\\.0\\.(\\d):7351", "127.0.0.1:735$1")
                        .replace("node = a", "node = " + node)
                        .replace(
                                "/var/lib/uitto/data",
                                folder.resolve("shop-" + node).toString());
                Path file = Files.writeString(folder.resolve(node + ".conf"), tutorial.withFreePorts(settings));
                String main = node.equals("c") ? "com.example.Transfers" : "com.example.Node";
                nodes.add(start(
                        node, Map.of("UITTO_TLS_PASSWORD", Certificates.PASSWORD), "-Dconfig.file=" + file, main));
            }
            assertEquals("The balance is 100", Tutorial.deposit(nodes.get(0), output("a"), 100));

            nodes.get(2).outputWriter(UTF_8).append("\n").flush();

            waitAtMost(Duration.ofMinutes(2))
                    .timeoutMessage(() -> read("c"))
                    .until(() -> read("c").contains("Transfer: "));
            assertTrue(read("c").contains("Transfer: Balance[cents=30]"), () -> read("c"));
            assertEquals("The balance is 70", Tutorial.deposit(nodes.get(1), output("b"), 0));
        } finally {
            kill(nodes);
        }
    }

    @Tag("thorough")
    @Test
    void theTestsOfTheGuidePass() throws IOException, InterruptedException {
        compile();

        Process tests = start("tests", Map.of(), TestRunner.class.getName(), "com.example.WalletTest");

        assertEquals(0, tests.waitFor(), () -> read("tests"));
        String shown = Block.with(Tutorial.PAGE, "nothing is wrong").text();
        assertTrue(
                DocumentedCommand.pattern(shown + "\nkeepsWhatIsDeposited, losesNothingWhateverGoesWrong")
                        .matcher(read("tests").strip())
                        .matches(),
                () -> read("tests"));
    }

    /** Runs the {@code mkdir} at the start of the page's block that contains {@code part}. */
    private void createDirectories(String part) throws IOException, InterruptedException {
        String mkdir = Block.with(Tutorial.PAGE, part).lineWith("mkdir").split("&&", -1)[0];
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", mkdir)
                        .directory(folder.toFile())
                        .start()
                        .waitFor());
    }

    private String read(String process) {
        try {
            return Files.readString(output(process));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void compile(Path... more) throws IOException {
        List<String> sources = tutorial.writeTo(folder).stream()
                .map(Path::toString)
                .filter(file -> file.endsWith(".java"))
                .toList();
        assertEquals(4, sources.size(), sources.toString());
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> arguments = new ArrayList<>(List.of(
                "--release",
                "25",
                "-cp",
                System.getProperty("java.class.path", ""),
                "-d",
                classes().toString()));
        arguments.addAll(sources);
        Stream.of(more).map(Path::toString).forEach(arguments::add);
        assertEquals(0, compiler.run(null, null, null, arguments.toArray(String[]::new)));
    }

    private Path classes() {
        return folder.resolve("classes");
    }

    private Path output(String node) {
        return folder.resolve(node + ".out");
    }

    private Process start(String node, Map<String, String> variables, String... main) throws IOException {
        // Not the samples' own application.conf, which is on this test's class path.
        String classPath = Stream.concat(
                        Stream.of(
                                classes().toString(),
                                folder.resolve("src/test/resources").toString(),
                                folder.resolve("src/main/resources").toString(),
                                TestRunner.classes().toString()),
                        Stream.of(System.getProperty("java.class.path", "").split(":", -1))
                                .filter(entry -> !entry.contains("samples")))
                .reduce((one, other) -> one + ":" + other)
                .orElseThrow();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "@.mvn/jvm.config",
                "-cp",
                classPath));
        command.addAll(List.of(main));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output(node).toFile());
        builder.environment().putAll(variables);
        return builder.start();
    }
}
