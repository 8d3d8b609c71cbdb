package org.uitto.tools.journal;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.JournalInspection;
import org.uitto.journal.segment.JournalRefusedException;
import org.uitto.journal.segment.JournalRepair;
import org.uitto.journal.segment.JournalReport;
import org.uitto.journal.segment.ReadOnlyDirectory;
import org.uitto.text.internal.NameSuggester;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.commandline.SettingsRefused;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code journal}: offline tools for the journal of a stopped node. */
@Command(
        name = "journal",
        description = "Verifies, prints or repairs the journal of a stopped node.",
        synopsisSubcommandLabel = "(verify | dump | repair)")
public final class JournalCommand {
    private static final String DIRECTORY = "The node's journal folder (uitto.journal.directory).";

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Called by picocli. */
    public JournalCommand() {}

    @Command(
            name = "verify",
            description =
                    "Verifies every byte and changes nothing. Exits with 0 if all acknowledged data is intact, and with 1 if the journal is corrupt.")
    int verify(
            @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY) Path directory,
            @Option(names = "--json", description = "Print one JSON object.") boolean json) {
        return inspect(directory, inspection -> {
            JournalReport report = inspection.verify();
            if (json) {
                ReportText.json(spec.commandLine().getOut(), report);
            } else {
                ReportText.lines(spec.commandLine().getOut(), report);
            }
            return report.isSound() ? ExitCode.OK : ExitCode.FAILED;
        });
    }

    @Command(
            name = "dump",
            description =
                    "Prints every readable journal record as a line of JSON, in file order, including deleted events and older copies. A payload is in base64, and a timestamp in milliseconds since the epoch, or 0 if it was not recorded. Changes nothing. If the journal is corrupt, prints the locations on standard error and exits with 1.")
    int dump(
            @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY) Path directory,
            @Option(
                            names = "--persistence-id",
                            paramLabel = "ID",
                            description = "Only journal records of this persistence id.")
                    @Nullable
                    String persistenceId,
            @Option(
                            names = "--from",
                            defaultValue = "1",
                            paramLabel = "N",
                            description = "Only events from this sequence number on.")
                    long from,
            @Option(
                            names = "--to",
                            defaultValue = "9223372036854775807",
                            paramLabel = "N",
                            description = "Only events up to this sequence number.")
                    long to) {
        RecordLines.Selection selection = new RecordLines.Selection(Optional.ofNullable(persistenceId), from, to);
        return inspect(directory, inspection -> {
            try (RecordLines lines = new RecordLines(spec.commandLine().getOut(), selection)) {
                JournalReport report = inspection.records(lines::print);
                report.findings().forEach(finding -> spec.commandLine().getErr().println(finding));
                lines.noMatchMessage().ifPresent(spec.commandLine().getErr()::println);
                return report.isSound() ? ExitCode.OK : ExitCode.FAILED;
            }
        });
    }

    @Command(
            name = "repair",
            description =
                    "Repairs a corrupt journal so that it opens again, and reports what is lost. Nothing is deleted: the old files are moved to a folder damaged-... within DIRECTORY. A persistence id that lost acknowledged events is refused from then on, until it is discarded. If the identity file is corrupt, the next node that opens the journal becomes its owner. Without --yes this is a dry run, which exits with 1 if there is anything to repair.")
    int repair(
            @Mixin OutputFormat format,
            @Parameters(paramLabel = "DIRECTORY", description = DIRECTORY) Path directory,
            @Option(names = "--yes", description = "Apply the repair.") boolean yes,
            @Option(
                            names = "--discard",
                            paramLabel = "PERSISTENCE_ID",
                            description =
                                    "Discard all events of this persistence id, so that its actor starts empty, or from its last snapshot without the later events. Its highest sequence number is kept. For a Raft log, use this only after the node's replica was removed from the group. Can be repeated.")
                    @Nullable
                    List<String> discard) {
        Set<String> discarded = discard == null ? Set.of() : new TreeSet<>(discard);
        PrintWriter out = spec.commandLine().getOut();
        return withErrorMapping(directory, () -> {
            try (JournalRepair repair = yes ? JournalRepair.toChange(directory) : JournalRepair.toLookAt(directory)) {
                JournalRepair.Plan plan = repair.plan(discarded);
                if (!format.isJson()) {
                    ReportText.plan(out, plan);
                }
                plan.discarded().forEach((id, highest) -> {
                    if (highest == 0) {
                        spec.commandLine()
                                .getErr()
                                .println("No record of persistence id \"" + id + "\" can be read."
                                        + NameSuggester.didYouMean(id, plan.kept()));
                    }
                });
                if (plan.kind() == JournalRepair.Kind.NONE) {
                    format.printJson(out, () -> RepairJson.of(plan, false, Optional.empty()));
                    return ExitCode.OK;
                }
                if (!yes) {
                    format.printJson(out, () -> RepairJson.of(plan, false, Optional.empty()));
                    format.printText(out, "Nothing was changed. To do this, run it again with --yes.");
                    return ExitCode.FAILED;
                }
                Optional<Path> old = repair.run(discarded, STAMP.format(Instant.now()), UUID.randomUUID());
                format.printJson(out, () -> RepairJson.of(plan, true, old));
                format.printText(
                        out,
                        "Done."
                                + old.map(path -> " The old files are in " + path + ".")
                                        .orElse(""));
                return ExitCode.OK;
            }
        });
    }

    private static int inspect(Path directory, InspectionTask task) {
        return withErrorMapping(directory, () -> {
            try (JournalInspection inspection = JournalInspection.of(new ReadOnlyDirectory(directory))) {
                return task.run(inspection);
            }
        });
    }

    private static int withErrorMapping(Path directory, Task task) {
        try {
            return task.run();
        } catch (JournalRefusedException e) {
            throw new SettingsRefused(e.getMessage());
        } catch (IOException e) {
            throw new SettingsRefused(directory + " cannot be read or written: " + e
                    + ". Check the disk and the ownership of the files.");
        }
    }

    private interface Task {
        int run() throws IOException;
    }

    private interface InspectionTask {
        int run(JournalInspection inspection) throws IOException;
    }
}
