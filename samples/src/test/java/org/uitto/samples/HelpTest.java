package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.uitto.tools.cli.OperatorCommand;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** The list of commands in {@code --help}, and which of them a start builds. */
class HelpTest {
    @Test
    void eachCommandHasOneShortLineUnderATask() {
        CommandLine parser = Main.commandLine();
        String help = parser.getUsageMessage(Ansi.OFF);

        parser.getSubcommands().forEach((name, command) -> {
            assertEquals(name, command.getCommandName());
            assertEquals(
                    1,
                    help.lines()
                            .filter(line -> line.startsWith("  " + name + " "))
                            .count(),
                    name);
        });
        assertEquals(List.of(), help.lines().filter(line -> line.length() > 80).toList());
        assertTrue(help.contains("Inspect a cluster:\n  status "), help);
    }

    @Test
    void onlyTheInvokedCommandIsBuiltAndKeepsItsOwnHelp() {
        CommandLine parser = new OperatorCommand().parser("members");
        String help = parser.parseArgs("members", "--help")
                .subcommand()
                .commandSpec()
                .commandLine()
                .getUsageMessage(Ansi.OFF);

        assertEquals(Set.of("members"), parser.getSubcommands().keySet());
        assertTrue(help.contains("\n  replace ") && help.contains("Exit codes:"), help);
        assertFalse(help.contains("Inspect a cluster"), help);
    }

    @Test
    void completionAndUnknownNamesSeeAllCommands() {
        Set<String> all = new OperatorCommand().parser().getSubcommands().keySet();

        for (String first : List.of("completion", "statsu")) {
            assertEquals(
                    all, new OperatorCommand().parser(first).getSubcommands().keySet());
        }
    }
}
