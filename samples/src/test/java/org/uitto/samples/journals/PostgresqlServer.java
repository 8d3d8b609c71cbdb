package org.uitto.samples.journals;

import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.uitto.samples.docs.Block;
import org.uitto.tools.server.LoopbackPorts;

/**
 * A private PostgreSQL server from Debian's package, with fresh data in a temporary folder and a free loopback port.
 * Its user and databases are created with the commands in {@code docs/operate/journals.md}. It stops on {@link #close}
 * or when this process exits.
 */
public final class PostgresqlServer implements AutoCloseable {
    private static final String ADMINISTRATOR = "postgres";
    private static final String USER = "uitto";
    private static final String PASSWORD = "of-this-test";

    /**
     * The documented commands that create a user, which prompts twice for a password, and the first node's database.
     */
    private static final Block COMMANDS = Block.with("docs/operate/journals.md", "createuser");

    private static final String DATABASE_OF_THE_PAGE = "example-a";

    private static final Path INSTALLATIONS = Path.of("/usr/lib/postgresql");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int TRIES = 5;

    /** PostgreSQL refuses to run as root, the usual user in a container. */
    private static final List<String> ORDINARY_USERS = List.of("postgres", "nobody");

    private final Path programs;
    private final Path folder;
    private final Process process;
    private final int port;
    private final Thread hook = new Thread(this::stop, "postgresql-end");

    private PostgresqlServer(Path programs, Path folder, Process process, int port) {
        this.programs = programs;
        this.folder = folder;
        this.process = process;
        this.port = port;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Returns the {@code bin} directory of the newest installed version. */
    public static Optional<Path> programs() {
        if (!Files.isDirectory(INSTALLATIONS)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(INSTALLATIONS)) {
            return versions.sorted(Comparator.comparingDouble(PostgresqlServer::version)
                            .reversed())
                    .map(version -> version.resolve("bin"))
                    .filter(bin ->
                            Files.isExecutable(bin.resolve("initdb")) && Files.isExecutable(bin.resolve("postgres")))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double version(Path installation) {
        String name = String.valueOf(installation.getFileName());
        return name.matches("\\d+(\\.\\d+)?") ? Double.parseDouble(name) : 0;
    }

    /** Initializes the data directory and starts the server with its defaults, so fsync is on. {@code settings} are further lines of {@code postgresql.conf}. */
    public static PostgresqlServer start(Path programs, String... settings) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("uitto-postgresql-");
        List<String> asUser = asOrdinaryUser(folder);
        Path data = folder.resolve("data");
        run(
                folder,
                asUser,
                programs.resolve("initdb").toString(),
                "--pgdata=" + data,
                "--username=" + ADMINISTRATOR,
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C");
        Files.write(data.resolve("postgresql.conf"), List.of(settings), StandardOpenOption.APPEND);
        PostgresqlServer server = serve(programs, folder, asUser);
        server.administer(COMMANDS.lineWith("createuser"), PASSWORD + "\n" + PASSWORD + "\n");
        return server;
    }

    /** Starts a streaming replica of this server. */
    public PostgresqlServer startStandby() throws IOException, InterruptedException {
        Path own = Files.createTempDirectory("uitto-postgresql-");
        List<String> asUser = asOrdinaryUser(own);
        run(
                own,
                asUser,
                programs.resolve("pg_basebackup").toString(),
                "--host=127.0.0.1",
                "--port=" + port,
                "--username=" + ADMINISTRATOR,
                "--pgdata=" + own.resolve("data"),
                "--write-recovery-conf",
                "--checkpoint=fast");
        return serve(programs, own, asUser);
    }

    private static PostgresqlServer serve(Path programs, Path folder, List<String> asUser) throws IOException {
        Path data = folder.resolve("data");
        for (int i = 0; i < TRIES; i++) {
            int port = LoopbackPorts.one();
            Process process = launch(
                    folder,
                    asUser,
                    programs.resolve("postgres").toString(),
                    "-D",
                    data.toString(),
                    "-h",
                    "127.0.0.1",
                    "-p",
                    String.valueOf(port),
                    "-k",
                    folder.toString());
            PostgresqlServer server = new PostgresqlServer(programs, folder, process, port);
            if (server.isReady()) {
                return server;
            }
        }
        throw new IllegalStateException("PostgreSQL does not start:\n" + Files.readString(output(folder)));
    }

    /** Returns the command prefix for running as a non-root user, and makes that user the owner of {@code folder}. */
    private static List<String> asOrdinaryUser(Path folder) throws IOException {
        if (!"root".equals(System.getProperty("user.name"))) {
            return List.of();
        }
        for (String user : ORDINARY_USERS) {
            try {
                Files.setOwner(
                        folder,
                        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(user));
                // Unlike runuser, setpriv execs the command, so the process id is the server's.
                return List.of("setpriv", "--reuid=" + user, "--clear-groups", "--");
            } catch (UserPrincipalNotFoundException _) {
                // Try the next user.
            }
        }
        throw new IllegalStateException("Cannot run PostgreSQL: none of the users " + ORDINARY_USERS + " exists");
    }

    private static Process launch(Path folder, List<String> asUser, String... command) throws IOException {
        List<String> whole = new ArrayList<>(asUser);
        whole.addAll(List.of(command));
        File output = output(folder).toFile();
        return new ProcessBuilder(whole)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output))
                .start();
    }

    private static void run(Path folder, List<String> asUser, String... command)
            throws IOException, InterruptedException {
        int exitCode = launch(folder, asUser, command).waitFor();
        if (exitCode != 0) {
            throw new IllegalStateException(
                    command[0] + " exited with " + exitCode + ":\n" + Files.readString(output(folder)));
        }
    }

    private static Path output(Path folder) {
        return folder.resolve("output");
    }

    private boolean isReady() {
        try {
            waitAtMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .failFast(() -> !process.isAlive())
                    .ignoreExceptionsInstanceOf(SQLException.class)
                    .untilAsserted(() -> connect(ADMINISTRATOR, "postgres").close());
            return true;
        } catch (ConditionTimeoutException | TerminalFailureException _) {
            return false;
        }
    }

    /** Returns the server's {@code host:port}. */
    public String address() {
        return "127.0.0.1:" + port;
    }

    /** Connects to {@code database} as the nodes' user. */
    public Connection connect(String database) throws SQLException {
        return connect(USER, database);
    }

    private Connection connect(String user, String database) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://" + address() + "/" + database, user, PASSWORD);
    }

    /** Creates an empty database. */
    public void createDatabase(String name) throws IOException, InterruptedException {
        administer(COMMANDS.lineWith("createdb").replace(DATABASE_OF_THE_PAGE, name), "");
    }

    /** Runs a shell command in which PostgreSQL's programs connect to this server as its administrator, and returns the output. */
    public String administer(String command, String input) throws IOException, InterruptedException {
        // Without a controlling terminal, the command reads the password from standard input.
        ProcessBuilder builder = new ProcessBuilder("setsid", "--wait", "sh", "-c", command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        programs + File.pathSeparator + System.getenv("PATH"),
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        String.valueOf(port),
                        "PGUSER",
                        ADMINISTRATOR));
        Process administration = builder.start();
        try (OutputStream typed = administration.getOutputStream()) {
            typed.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String printed = new String(administration.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (administration.waitFor() != 0) {
            throw new IllegalStateException(command + " exited with " + administration.exitValue() + ":\n" + printed);
        }
        return printed;
    }

    @Override
    public void close() throws IOException {
        stop();
        Runtime.getRuntime().removeShutdownHook(hook);
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void stop() {
        process.destroy();
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException _) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
