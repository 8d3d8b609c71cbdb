package org.uitto.tools.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.tools.commandline.CompletionCommand;
import org.uitto.tools.terminal.TextTable;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The subcommands of a command line, grouped by task, each with its line in {@code --help}. */
public final class CommandList {
    private record Entry(String task, String name, Class<?> type, String summary) {}

    private final List<Entry> entries = new ArrayList<>();
    private String task = "";

    CommandList() {}

    /** Sets the heading of the commands that are added next. */
    public CommandList task(String heading) {
        task = heading;
        return this;
    }

    /** Adds a command. Its name is repeated here, so that finding it reads no annotations of other commands. */
    public CommandList add(String name, Class<?> type, String summary) {
        entries.add(new Entry(task, name, type, summary));
        return this;
    }

    /**
     * Adds only the command named {@code invoked} to {@code parser}, because building each one delays the start. Help,
     * completion and the suggestions for an unknown name need them all.
     */
    void addTo(CommandLine parser, String invoked) {
        List<Entry> named = entries.stream()
                .filter(entry -> entry.name.equals(invoked) && entry.type != CompletionCommand.class)
                .toList();
        (named.isEmpty() ? entries : named).forEach(entry -> parser.addSubcommand(entry.name, entry.type));

        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(parser.getHelpSectionMap());
        sections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        sections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, this::render);
        parser.getCommandSpec().usageMessage().sectionMap(sections);
    }

    private String render(Help help) {
        TextTable table = new TextTable(
                entries.stream()
                        .map(entry -> List.of(entry.name, entry.summary))
                        .toList(),
                Integer.MAX_VALUE,
                _ -> false);
        StringBuilder text = new StringBuilder();
        String heading = "";
        for (Entry entry : entries) {
            if (!entry.task.equals(heading)) {
                heading = entry.task;
                text.append("%n%s:%n".formatted(heading));
            }
            String rest = table.line(List.of(entry.name, entry.summary)).substring(entry.name.length());
            text.append("  %s%s%n".formatted(help.colorScheme().commandText(entry.name), rest));
        }
        return text
                + "%nRun '%s COMMAND --help' for details.%n"
                        .formatted(help.commandSpec().name());
    }
}
