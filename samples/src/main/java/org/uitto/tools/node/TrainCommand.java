package org.uitto.tools.node;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code train}: the training run from which the JVM creates an ahead-of-time cache. */
@Command(
        name = "train",
        description = "Runs three temporary nodes and a client in this process, on loopback, and sends them commands."
                + " config/uitto-java uses it as the training run for the JVM's cache of classes and method profiles.")
public final class TrainCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--rounds",
            defaultValue = "10",
            paramLabel = "COUNT",
            description = "How often to repeat the workload. Default: ${DEFAULT-VALUE}.")
    private int rounds = 10;

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        if (rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds must be 1 or more.");
        }
        refuseOverriddenSettings();
        try (TrainingCluster cluster = new TrainingCluster()) {
            spec.commandLine().getOut().println("Training finished after " + cluster.run(rounds) + " commands.");
        }
        return ExitCode.OK;
    }

    /** System properties override the temporary nodes' settings, and could point them at the data of a real node. */
    private static void refuseOverriddenSettings() {
        List<String> overrides = System.getProperties().stringPropertyNames().stream()
                .filter(name -> Stream.of("uitto.", "pekko.", "config.").anyMatch(name::startsWith))
                .sorted()
                .toList();
        if (!overrides.isEmpty()) {
            throw new SettingsRefused("Training refused: the system properties " + String.join(", ", overrides)
                    + " would apply to its temporary nodes. Run it without them; also check JDK_JAVA_OPTIONS and"
                    + " JAVA_TOOL_OPTIONS.");
        }
    }
}
