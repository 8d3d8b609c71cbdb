package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The python-etcd3 client, from Debian's package python3-etcd3, against an embedded node. */
@Timeout(120)
class PythonClientTest {
    private static final String PYTHON = "/usr/bin/python3"; // Only the system Python sees Debian's packages.

    private record CommandResult(int exitCode, String text) {}

    private static CommandResult run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new CommandResult(process.waitFor(), text);
    }

    @Test
    void runsTheCommonClientOperations(@TempDir Path folder) throws Exception {
        assumeTrue(
                Path.of(PYTHON).toFile().canExecute()
                        && run(PYTHON, "-c", "import etcd3").exitCode() == 0,
                "Needs Debian's package python3-etcd3");
        String script = Path.of(Objects.requireNonNull(PythonClientTest.class.getResource("client.py"))
                        .toURI())
                .toString();
        try (EmbeddedEtcd etcd = EmbeddedEtcd.start(folder)) {
            CommandResult result =
                    run(PYTHON, script, String.valueOf(etcd.endpoint().getPort()));
            assertEquals("""
                    missing: None
                    get: fruit/a=apricot version 2
                    prefix: ['fruit/b=banana version 1', 'fruit/a=apricot version 2']
                    replace: False True
                    transaction: True ['fruit/b=banana version 1']
                    watch: True fruit/b\s
                    watch: True fruit/d date
                    lease: 60 [b'leased'] 60
                    revoked: None
                    locked: True False
                    unlocked: ['first', 'second'] True
                    deleted: 3
                    members: ['default']
                    """, result.text());
        }
    }
}
