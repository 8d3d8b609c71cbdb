package org.uitto.samples;

import java.io.PrintWriter;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import org.uitto.laboratory.bank.BankCommand;
import org.uitto.laboratory.bench.BenchCommand;
import org.uitto.laboratory.chaos.ChaosCommand;
import org.uitto.laboratory.demo.DemoCommand;
import org.uitto.laboratory.journalbench.JournalBenchCommand;
import org.uitto.laboratory.queue.QueueCommand;
import org.uitto.laboratory.simulate.SimulateCommand;
import org.uitto.laboratory.soak.SoakCommand;
import org.uitto.replicated.ReplicationException;
import org.uitto.samples.etcd.EtcdCommand;
import org.uitto.samples.redis.RedisCommand;
import org.uitto.tools.commandline.CompletionCommand;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.journal.JournalCommand;
import org.uitto.tools.node.NodeCommand;
import org.uitto.tools.operations.BackupCommand;
import org.uitto.tools.operations.BalanceCommand;
import org.uitto.tools.operations.GroupsCommand;
import org.uitto.tools.operations.MembersCommand;
import org.uitto.tools.operations.RecoverCommand;
import org.uitto.tools.operations.RestoreCommand;
import org.uitto.tools.operations.SnapshotCommand;
import org.uitto.tools.operations.StatusCommand;
import org.uitto.tools.operations.TopCommand;
import org.uitto.tools.operations.TransferCommand;
import org.uitto.tools.operations.UpgradeCommand;
import org.uitto.tools.terminal.BrokenPipeException;
import org.uitto.tools.terminal.Colours;
import org.uitto.tools.terminal.LinePrinter;
import org.uitto.tools.terminal.OneLine;
import org.uitto.tools.terminal.StandardOutput;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command line of the samples. */
@Command(
        name = "uitto-samples",
        description = "Example applications and tools for Uitto, replicated actors on Pekko.",
        subcommands = {
            NodeCommand.class,
            CounterCommand.class,
            StatusCommand.class,
            GroupsCommand.class,
            TopCommand.class,
            TransferCommand.class,
            SnapshotCommand.class,
            MembersCommand.class,
            BalanceCommand.class,
            UpgradeCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            RecoverCommand.class,
            KvCommand.class,
            EtcdCommand.class,
            RedisCommand.class,
            QueueCommand.class,
            DemoCommand.class,
            BankCommand.class,
            BenchCommand.class,
            SoakCommand.class,
            ChaosCommand.class,
            JournalCommand.class,
            JournalBenchCommand.class,
            SimulateCommand.class,
            CompletionCommand.class
        },
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = Main.Version.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:the command failed or was rejected, the key is missing or has another value, the verdict is not ok, the"
                    + " journal is corrupt, or the output was truncated",
            "2:invalid command line",
            "3:invalid settings, port or data, or a journal is in use; the message gives the remedy",
            "4:no leader accepted the command; it had no effect",
            "5:overloaded: too many commands are pending; this one had no effect",
            "6:unknown outcome: the command may or may not have taken effect",
            "130, 143:stopped gracefully by Ctrl-C or SIGTERM"
        })
public final class Main {
    private Main() {}

    /** Runs the command in {@code args} and exits with its exit code. */
    public static void main(String[] args) {
        LoggerFactory.getILoggerFactory(); // Initialize logging before several threads use it concurrently.
        StandardOutput.begin();
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(colours(Colours.inOutput()))
                .setExecutionStrategy(Main::execute)
                .setParameterExceptionHandler((refusal, arguments) -> explain(refusal))
                .setExecutionExceptionHandler((failure, command, parsed) -> explain(failure, command));
    }

    private static Help.ColorScheme colours(boolean enabled) {
        return Help.defaultColorScheme(enabled ? Help.Ansi.ON : Help.Ansi.OFF);
    }

    private static int execute(ParseResult parsed) {
        CommandLine command = parsed.commandSpec().commandLine();
        command.setOut(LinePrinter.to(command.getOut()));
        command.setErr(LinePrinter.to(command.getErr()));
        int exitCode = new RunLast().execute(parsed);
        return exitCode == ExitCode.OK && command.getOut().checkError() ? ExitCode.FAILED : exitCode;
    }

    /** Prints a usage error as picocli does, but keeps the echoed arguments on one line. */
    private static int explain(ParameterException refusal) {
        CommandLine command = refusal.getCommandLine();
        PrintWriter err = command.getErr();
        Help.ColorScheme colours = colours(Colours.inErrors());
        err.print(colours.errorText(OneLine.of(String.valueOf(refusal.getMessage()))));
        err.println();
        if (!UnmatchedArgumentException.printSuggestions(refusal, err)) {
            command.usage(err, colours);
        }
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    private static int explain(Exception failure, CommandLine command) {
        Throwable cause = failure instanceof CompletionException ? Objects.requireNonNull(failure.getCause()) : failure;
        if (cause instanceof BrokenPipeException) {
            return ExitCode.FAILED;
        } else if (cause instanceof SettingsRefused) {
            command.getErr().println(cause.getMessage());
            return ExitCode.REFUSED;
        } else if (cause instanceof ReplicationException replication) {
            command.getErr().println(describe(replication));
            return ExitCode.of(replication);
        }
        if (cause instanceof TimeoutException) { // Often includes the last output of the nodes.
            LinePrinter.lines(command.getErr(), "Failed: " + cause);
        } else {
            command.getErr().println("Failed: " + cause);
        }
        return ExitCode.FAILED;
    }

    private static String describe(ReplicationException failure) {
        String advice;
        if (failure instanceof ReplicationException.Rejected) {
            advice = "It was rejected and had no effect.";
        } else if (failure.isWithoutEffect()) {
            advice = "It had no effect and can be retried.";
        } else {
            advice = "It may have taken effect, or may still do so.";
        }
        return failure.getMessage() + ". " + advice;
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = Main.class.getPackage().getImplementationVersion();
            return new String[] {"uitto-samples " + (version == null ? "of an unpackaged build" : version)};
        }
    }
}
