package org.uitto.laboratory.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SmallMachineOptionsTest {
    /** The file makes the JVM ignore unrecognized options, so a misspelled or removed one would go unnoticed. */
    @Test
    void theJvmRecognizesEveryOptionInTheFile() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java, "@../config/small-machine.options", "-XX:+PrintCommandLineFlags", "-version")
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8)
                .replaceAll("(\\.\\d+?)0+ ", "$1 "); // Fractions are padded with zeros.

        assertEquals(0, process.waitFor(), output);
        List<String> everywhere = SmallMachineOptions.javaOptions().stream()
                .filter(option -> !option.contains("HugePages"))
                .toList();
        assertEquals(6, everywhere.size());
        everywhere.forEach(option -> assertTrue(output.contains(option + " "), output));
    }

    @ParameterizedTest
    @ValueSource(strings = {"config/helm/values.yaml", "samples/spring-boot/Dockerfile"})
    void applicationsGetTheSameOptions(String file) throws IOException {
        List<String> found = Pattern.compile("-XX:(?!MaxRAMPercentage)[^\\s\"]+")
                .matcher(Files.readString(Path.of("..", file)))
                .results()
                .map(MatchResult::group)
                .toList();

        assertEquals(
                Stream.concat(SmallMachineOptions.javaOptions().stream(), Stream.of("-XX:+UseCompactObjectHeaders"))
                        .filter(option -> !option.contains("IgnoreUnrecognized"))
                        .toList(),
                found);
    }
}
