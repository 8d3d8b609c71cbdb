package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.tools.commandline.ApplicationSettings;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.console.ConsoleServer;
import org.uitto.tools.console.QueryString;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code console}: serves a read-only web console, as a client of the cluster. */
@Command(
        name = "console",
        description =
                "Serves a read-only web console on loopback until interrupted, and prints its link. It shows the cluster's health, entities, views and durable messages, and answers SQL.",
        footer = {
            "%nLimits:",
            "- A read fails after three times --timeout. Each page of events reads the group's history from its start, and gets 2 minutes more. For a long history, use \"entity --events\".",
            "- A state above 16 million characters of JSON is not shown. Use \"export\".",
            "- A message to a single actor, or above 16 KiB, is shown as the start of its toString().",
            "- Timers have no names, because only a hash of the key is stored.",
            "- A node counts as unreachable after 2 s, or after three times as long as its last reply took.",
            "- A rollout appears only while nodes run different Uitto versions, check stored data or build a view.",
            "- Heap use and free disk space are only in the metrics, and stored groups that no node runs only in \"status\"."
        })
public final class ConsoleCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--port", paramLabel = "PORT", description = "The port on 127.0.0.1. Default: a free one.")
    private int port;

    @Option(
            names = "--sql-memory",
            paramLabel = "SIZE",
            description = "The most memory for the copy and the query of the SQL page. Default: 1GiB.")
    private String sqlMemory = "1GiB";

    @Override
    public Integer call() {
        if (port < 0 || port > 65535) {
            throw new ParameterException(spec.commandLine(), "--port: " + port + " must be from 0 to 65535.");
        } else if (ModuleLayer.boot().findModule("jdk.httpserver").isEmpty()) {
            throw new SettingsRefused(
                    "The console needs the module jdk.httpserver, which this Java runtime lacks. Add it with --add-modules.");
        }
        long sqlBytes = SqlCommand.bytesOf(spec, "--sql-memory", sqlMemory);
        return cluster.withSystem(system -> serve(system, sqlBytes));
    }

    private int serve(ActorSystem<?> system, long sqlBytes) {
        ConsoleMonitor monitor = new ConsoleMonitor(Raft.get(system), cluster.timeout());
        ConsoleEntities entities = new ConsoleEntities(system, monitor);
        ConsoleSql sql = new ConsoleSql(system, monitor, sqlBytes);
        ObjectNode session = jsonObject()
                .putPOJO("contacts", Raft.get(system).operations().contacts())
                .putPOJO("program", program())
                .putPOJO(
                        "options",
                        cluster.configFile()
                                .map(file -> List.of("--config", file.toString()))
                                .orElse(List.of()));
        CountDownLatch terminated = new CountDownLatch(1);
        system.classicSystem().registerOnTermination((Runnable) terminated::countDown);
        Map<String, Function<QueryString, ObjectNode>> endpoints = Map.ofEntries(
                Map.entry("/api/session", _ -> session),
                Map.entry("/api/status", _ -> monitor.status()),
                Map.entry("/api/messages", _ -> monitor.messages()),
                Map.entry("/api/message", entities::messageContent),
                Map.entry("/api/types", _ -> entities.types()),
                Map.entry("/api/ids", entities::ids),
                Map.entry("/api/owner", entities::owner),
                Map.entry("/api/entity", entities::entity),
                Map.entry("/api/last-good-state", entities::lastGoodState),
                Map.entry("/api/events", entities::events),
                Map.entry("/api/query", entities::rows),
                Map.entry("/api/tables", _ -> sql.tables()),
                Map.entry("/api/sql", sql::query),
                Map.entry("/api/sql-stop", sql::stop),
                Map.entry("/api/sql-refresh", _ -> sql.refresh()));
        try (sql;
                ConsoleServer server = new ConsoleServer(port, endpoints)) {
            spec.commandLine().getOut().println(server.link());
            spec.commandLine()
                    .getErr()
                    .println("Open this link in a browser, and keep it private. Ctrl-C stops the console.");
            terminated.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    /** Returns the first words of the commands that the pages show. */
    private List<String> program() {
        String classPath = System.getProperty("java.class.path", "");
        if (classPath.isEmpty() || !System.getProperty("sun.java.command", "").startsWith(classPath + " ")) {
            return List.of("uitto");
        }
        boolean isEmbedded = spec.root().userObject() instanceof ApplicationSettings root
                && root.applicationSettings().isPresent();
        return isEmbedded ? List.of("java", "-jar", classPath, "uitto") : List.of("java", "-jar", classPath);
    }
}
