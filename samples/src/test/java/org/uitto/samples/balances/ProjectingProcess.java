package org.uitto.samples.balances;

import com.typesafe.config.ConfigFactory;
import com.zaxxer.hikari.HikariDataSource;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.projection.ProjectionBehavior;
import org.uitto.samples.TestJvm;
import org.uitto.tools.commandline.ActorSystems;

/** Keeps the view of the balances up to date, in a process that can be killed. */
final class ProjectingProcess {
    private static final int RANGES = 2;
    private static final int SLICES = 1024;

    private ProjectingProcess() {}

    /** Starts the process. It exits when this process does, at the latest. */
    static Process start(Path clientConfig, String database, Path output) throws IOException {
        File file = output.toFile();
        return new ProcessBuilder(TestJvm.command(ProjectingProcess.class.getName(), clientConfig.toString(), database))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file))
                .start();
    }

    static HikariDataSource connect(String database) {
        HikariDataSource connections = new HikariDataSource();
        connections.setJdbcUrl(database);
        connections.setMaximumPoolSize(4);
        return connections;
    }

    /** Runs until its standard input ends. */
    public static void main(String[] arguments) throws Exception {
        ActorSystem<Void> system = ActorSystems.startClient(ConfigFactory.parseString(
                        "pekko.projection.restart-backoff {" + " min-backoff = 100 ms, max-backoff = 1 s }")
                .withFallback(ActorSystems.load(Path.of(arguments[0]))));
        BalanceView view = new BalanceView(system, connect(arguments[1]));
        view.createTables().toCompletableFuture().get(1, TimeUnit.MINUTES);
        for (ActorRef<?> each : List.of(start(system, view, 0), start(system, view, 1))) {
            system.log().info("{} projects", each);
        }
        while (System.in.read() >= 0) {
            // The input is ignored.
        }
        Runtime.getRuntime().halt(0);
    }

    private static ActorRef<ProjectionBehavior.Command> start(ActorSystem<?> system, BalanceView view, int range) {
        int size = SLICES / RANGES;
        return system.systemActorOf(
                view.projection(range * size, range * size + size - 1), "balances-" + range, Props.empty());
    }
}
