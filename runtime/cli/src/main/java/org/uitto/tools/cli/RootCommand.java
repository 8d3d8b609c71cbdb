package org.uitto.tools.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.replicated.ReplicationException;
import org.uitto.text.internal.Sentences;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.operations.ArgumentTypes;
import org.uitto.tools.terminal.BrokenPipeException;
import org.uitto.tools.terminal.Colours;
import org.uitto.tools.terminal.LineEscaper;
import org.uitto.tools.terminal.LinePrinter;
import org.uitto.tools.terminal.StandardOutput;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The base of a top-level command: help, version, exit codes and error messages. A subclass lists the subcommands. */
@Command(
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = RootCommand.Version.class,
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
public abstract class RootCommand {
    /** The commands that take an id or a key, where {@code @anna} names no file of arguments. */
    private static final Set<String> WITH_IDS = Set.of("query", "export", "entity", "rebuild", "erase", "unique");

    /** The JVM puts this in place of an argument's bytes that are invalid in the locale. */
    private static final int UNDECODABLE = 0xfffd;

    /** Called by subclasses. */
    protected RootCommand() {}

    /** Returns the subcommands, in the order of the help. */
    protected abstract CommandList commands();

    /** Runs the subcommand in {@code args} and exits the process with its exit code. */
    protected final void runAndExit(String[] args) {
        LoggerFactory.getILoggerFactory(); // Initializes logging before several threads need it.
        StandardOutput.install();
        System.exit(parser(args.length == 0 ? "" : args[0]).execute(args));
    }

    /** Returns a parser that runs this command's subcommands. */
    public final CommandLine parser() {
        return parser("");
    }

    /** Returns a parser for a command line whose first argument is {@code invoked}. */
    public final CommandLine parser(String invoked) {
        CommandLine parser = new CommandLine(this);
        commands().addTo(parser, invoked);
        return ArgumentTypes.addTo(parser)
                .setExpandAtFiles(!WITH_IDS.contains(invoked))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setColorScheme(colours(Colours.inOutput()))
                .setExecutionStrategy(RootCommand::execute)
                .setParameterExceptionHandler((refusal, arguments) -> explain(refusal, arguments))
                .setExecutionExceptionHandler((failure, command, _) -> explain(failure, command));
    }

    private static Help.ColorScheme colours(boolean enabled) {
        return Help.defaultColorScheme(enabled ? Help.Ansi.ON : Help.Ansi.OFF);
    }

    private static int execute(ParseResult parsed) {
        CommandLine command = parsed.commandSpec().commandLine();
        Optional<String> undecodable = undecodable(parsed.expandedArgs());
        if (undecodable.isPresent()) {
            command.getErr().println(undecodable.get());
            return ExitCode.USAGE;
        }
        command.setOut(LinePrinter.to(command.getOut()));
        command.setErr(LinePrinter.to(command.getErr()));
        int exitCode = new RunLast().execute(parsed);
        return exitCode == ExitCode.OK && command.getOut().checkError() ? ExitCode.FAILED : exitCode;
    }

    /** Names the argument by its position, because it may be a secret. */
    private static Optional<String> undecodable(List<String> arguments) {
        return IntStream.range(0, arguments.size())
                .filter(at -> arguments.get(at).indexOf(UNDECODABLE) >= 0)
                .mapToObj(
                        at -> "Argument " + (at + 1)
                                + " has a character that this locale cannot decode, so nothing was done. Set LC_ALL=C.UTF-8, and pass the argument as UTF-8.")
                .findFirst();
    }

    /** Prints a usage error as picocli does, but keeps the echoed arguments on one line. */
    private static int explain(ParameterException refusal, String[] arguments) {
        CommandLine command = refusal.getCommandLine();
        PrintWriter err = command.getErr();
        Help.ColorScheme colours = colours(Colours.inErrors());
        err.print(colours.errorText(
                LineEscaper.of(undecodable(List.of(arguments)).orElse(String.valueOf(refusal.getMessage())))));
        err.println();
        if (!UnmatchedArgumentException.printSuggestions(refusal, err)) {
            command.usage(err, colours);
        }
        return command.getCommandSpec().exitCodeOnInvalidInput();
    }

    private static int explain(Exception failure, CommandLine command) {
        Throwable cause = StageFailures.causeOf(failure);
        return switch (cause) {
            case BrokenPipeException _ -> ExitCode.FAILED;
            case SettingsRefused _ -> {
                command.getErr().println(cause.getMessage());
                yield ExitCode.REFUSED;
            }
            case ReplicationException replication -> {
                command.getErr().println(describe(replication));
                yield ExitCode.of(replication);
            }
            case TimeoutException _ -> {
                // Often includes the last output of the nodes.
                LinePrinter.lines(command.getErr(), "Failed: " + cause);
                yield ExitCode.FAILED;
            }
            default -> {
                command.getErr().println("Failed: " + cause);
                yield ExitCode.FAILED;
            }
        };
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
        return Sentences.withFinalPeriod(String.valueOf(failure.getMessage())) + " " + advice;
    }

    static final class Version implements IVersionProvider {
        @Spec
        private CommandSpec command = CommandSpec.create();

        @Override
        public String[] getVersion() {
            String version = RootCommand.class.getPackage().getImplementationVersion();
            return new String[] {command.root().name() + " " + (version == null ? "of an unpackaged build" : version)};
        }
    }
}
