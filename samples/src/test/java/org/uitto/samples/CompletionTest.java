package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.internal.testing.Programs;
import org.uitto.tools.cli.OperatorCommand;
import picocli.CommandLine;

/** Shell completion with the script that {@code completion} prints. */
@Timeout(60)
class CompletionTest {
    /** Emulates pressing Tab in bash after the arguments. */
    private static final String TAB = """
            source "$1"; shift
            function=$(complete -p "${1##*/}" | sed 's/.*-F \\([^ ]*\\).*/\\1/')
            COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); COMP_LINE="$*"
            "$function" 2> /dev/null
            printf '%s\\n' "${COMPREPLY[@]}"
            """;

    @TempDir
    private static Path folder = Path.of("");

    @BeforeAll
    static void writeScripts() throws IOException {
        write("uitto", new OperatorCommand().parser());
        write("uitto-samples", Main.commandLine());
    }

    private static void write(String name, CommandLine line) throws IOException {
        StringWriter out = new StringWriter();
        assertEquals(0, line.setOut(new PrintWriter(out)).execute("completion"));
        Files.writeString(folder.resolve(name), out.toString());
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Programs.assumeInstalled(command[0]);
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }

    /** Returns bash's completions for {@code typed}. A trailing space starts a new word. */
    private static Set<String> offered(String typed) throws IOException, InterruptedException {
        String[] words = typed.split(" ", -1);
        String script = Path.of(words[0]).getFileName().toString();
        String output = run(Stream.concat(Stream.of("bash", "--norc", "-c", TAB, "tab", script), Arrays.stream(words))
                .toArray(String[]::new));
        return new TreeSet<>(output.lines().filter(line -> !line.isEmpty()).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh"})
    void theScriptIsValidInEachShell(String shell) throws IOException, InterruptedException {
        assertEquals("", run(shell, "-n", "uitto"));
        assertEquals("", run(shell, "-n", "uitto-samples"));
    }

    @ParameterizedTest
    @CsvSource({
        "uitto sta, status",
        "config/uitto gr, groups",
        "uitto members re, remove replace",
        "uitto status --w, --watch",
        "uitto members add counter d=127.0.0.1:7354 --le, --learner",
        "uitto recover a, all",
        "uitto status --config uitto-s, uitto-samples",
        "uitto-samples no, node nodes",
        "uitto-samples node --actor c, counter chat",
        "uitto-samples chaos --nemesis ro, rolling-restart rollback",
        "uitto-samples bench-journal --shape p, persist pipeline"
    })
    void completesCommandsOptionsAndFixedValues(String typed, String offered) throws IOException, InterruptedException {
        assertEquals(new TreeSet<>(List.of(offered.split(" "))), offered(typed));
    }

    @Test
    void offersEveryCommand() throws IOException, InterruptedException {
        assertEquals(
                new TreeSet<>(new OperatorCommand().parser().getSubcommands().keySet()), offered("uitto "));
        assertTrue(offered("uitto-samples ").contains("kv"));
    }
}
