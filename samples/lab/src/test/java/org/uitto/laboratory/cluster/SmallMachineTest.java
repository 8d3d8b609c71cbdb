package org.uitto.laboratory.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class SmallMachineTest {
    /** The file has Java pass over what it does not know: so an option that is misspelt, or gone, would go unnoticed. */
    @Test
    void javaKnowsEachOptionOfTheFile() throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java, "@../../config/small-machine.options", "-XX:+PrintCommandLineFlags", "-version")
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertEquals(0, process.waitFor(), said);
        List<String> everywhere = SmallMachine.javaOptions().stream()
                .filter(option -> !option.contains("HugePages"))
                .toList();
        assertEquals(5, everywhere.size());
        everywhere.forEach(option -> assertTrue(said.contains(option + " "), said));
    }
}
