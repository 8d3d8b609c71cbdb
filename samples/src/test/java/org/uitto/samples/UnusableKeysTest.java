package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.samples.Certificates.Outcome;
import org.uitto.tools.commandline.ExitCode;

/** Nodes and clients reject unusable TLS keys at startup and name the setting to fix. */
@Tag("thorough")
@Timeout(120)
class UnusableKeysTest {
    private static final String ENGINE = "pekko.remote.artery.ssl.config-ssl-engine.";

    @TempDir
    private static Path folder = Path.of("");

    @BeforeAll
    static void makeCertificates() throws IOException, InterruptedException {
        Outcome outcome = Certificates.make(Certificates.PASSWORD, folder, "a");
        assertEquals(0, outcome.exitCode(), outcome.output());
    }

    private static Path config(String role, String wrong) throws IOException {
        String settings = """
                include required(file("%s/%s.conf"))
                include required(file("%1$s/tls.conf"))
                pekko.remote.artery.bind.port = 0
                uitto.journal.directory = "%s/journal"
                uitto.snapshot-store.directory = "%3$s/snapshots"
                pekko.remote.artery.ssl.config-ssl-engine {
                  key-store = "%3$s/a.p12"
                  trust-store = "%3$s/trust.p12"
                  key-store-password = %4$s
                  key-password = %4$s
                  trust-store-password = %4$s
                  %5$s
                }
                """.formatted(Certificates.CONFIG, role, folder, Certificates.PASSWORD, wrong);
        return Files.writeString(folder.resolve("wrong.conf"), settings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    key-store            | there-is-none.p12 | there is no file
                    key-store            | tls/.p12          | a client has no node name
                    key-store            | ${trust-store}    | contains no private key
                    key-store-password   | another           | cannot be opened with this password
                    key-password         | another           | cannot be opened with this password
                    trust-store          | there-is-none.p12 | there is no file
                    trust-store          | ../config         | can't be read
                    trust-store          | ../config/tls.conf | is not a key store
                    trust-store-password | another           | cannot be opened with this password
                    protocol             | TLSv9             | TLSv9
                    enabled-algorithms   | [NONE]            | NONE
                    """)
    void aClientNamesTheInvalidSetting(String setting, String value, String reason) throws IOException {
        String right = value.startsWith("$") ? "\"" + folder.resolve("trust.p12") + "\"" : value;
        String text = right.startsWith("[") || right.startsWith("\"") ? right : "\"" + right + "\"";

        CommandRun run = CommandRun.of(
                "counter",
                "get",
                "--config",
                config("client", setting + " = " + text).toString());

        assertEquals(ExitCode.REFUSED, run.exitCode(), run.err());
        assertTrue(run.err().startsWith(ENGINE + setting + " ("), run.err());
        assertTrue(run.err().contains(reason), run.err());
    }

    @ParameterizedTest
    @CsvSource({"key-store, there-is-none.p12", "key-store-password, another"})
    void aNodeDoesNotStartWithUnusableKeys(String setting, String value) throws IOException {
        CommandRun run = CommandRun.of(
                "node", "--config", config("node-a", setting + " = " + value).toString());

        assertEquals(ExitCode.REFUSED, run.exitCode(), run.err());
        assertEquals("", run.out());
        assertTrue(run.err().startsWith(ENGINE + setting + " ("), run.err());
    }
}
