package org.uitto.tools.node;

import com.typesafe.config.Config;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.faults.InducedFaults;
import org.uitto.tools.commandline.ActorSystems;
import org.uitto.tools.commandline.EnvironmentSettings;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code node}: runs one node until the process is stopped. */
@Command(
        name = "node",
        description =
                "Runs a node of a cluster until it is stopped (SIGTERM or Ctrl-C). Prints one line when it is ready, and one at each role change. At its address in uitto-web.addresses it serves the web pages, /metrics for Prometheus, and /ready and /live for orchestrators.")
public final class NodeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The node's configuration, such as config/node-a.conf." + EnvironmentSettings.DEFAULT)
    private @Nullable Path config;

    @Option(
            names = "--actor",
            defaultValue = "counter",
            split = ",",
            paramLabel = "ACTOR",
            completionCandidates = SampleActorNames.class,
            description =
                    "The replicated actors to run, separated by commas: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private List<SampleActor> actors = List.of(SampleActor.COUNTER);

    @Option(
            names = "--end-with-parent",
            hidden = true,
            description = "Exit when standard input is closed, which happens when the parent process exits.")
    private boolean exitWithParent;

    @Override
    public Integer call() throws InterruptedException {
        Config settings = EnvironmentSettings.ofNode(spec, config);
        PrintWriter out = spec.commandLine().getOut();
        CompletableFuture<Done> startFailure = new CompletableFuture<>();
        ActorSystem<NodeGuardian.Input> system =
                ActorSystems.start(settings, NodeGuardian.create(actors, startFailure, line -> {
                    out.println(line);
                    out.flush();
                }));
        if (exitWithParent) {
            Optional<InducedFaults> faults =
                    InducedFaults.isEnabled(settings) ? Optional.of(new InducedFaults(system)) : Optional.empty();
            exitAtEndOf(System.in, line -> faults.ifPresent(induced -> induced.execute(line)));
        }
        try {
            startFailure
                    .applyToEitherAsync(system.getWhenTerminated(), ended -> ended, Runnable::run)
                    .get();
            return wasStopped(system) ? ExitCode.OK : ExitCode.FAILED;
        } catch (ExecutionException e) {
            ActorSystems.stop(system);
            throw e.getCause() instanceof SettingsRefused refusal ? refusal : new IllegalStateException(e);
        }
    }

    private boolean wasStopped(ActorSystem<?> system) {
        if (ActorSystems.wasStopped(system)) {
            return true;
        }
        PrintWriter err = spec.commandLine().getErr();
        err.println(
                "The actor system of this node terminated unexpectedly. A remote message may have stopped it: restrict the remoting port to members and clients, see docs/operate/security.md. Start the node again: its data is unchanged.");
        err.flush();
        return false;
    }

    private static void exitAtEndOf(InputStream input, Consumer<String> lines) {
        Thread.ofPlatform().daemon().name("parent-watch").start(() -> {
            try (BufferedReader reader = new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8))) {
                for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                    lines.accept(line);
                }
            } catch (IOException _) {
                // Treated as the end of the input.
            }
            System.exit(ExitCode.OK);
        });
    }
}
