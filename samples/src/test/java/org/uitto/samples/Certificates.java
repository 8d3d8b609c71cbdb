package org.uitto.samples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.uitto.internal.testing.Programs;

/** Runs {@code config/make-certificates} as an operator does. */
public final class Certificates {
    static final Path CONFIG = Path.of("../config").toAbsolutePath().normalize();
    public static final String PASSWORD = "of-this-test";

    /** Only "openssl ca" accepts an expiry time with a precision of seconds. */
    private static final String SHORT_LIVED_SCRIPT = """
            cd "$1"
            mkdir brief
            : > brief/index.txt
            cat > brief/settings <<END
            [ca]
            default_ca = brief
            [brief]
            database = brief/index.txt
            new_certs_dir = brief
            rand_serial = yes
            default_md = sha256
            policy = names
            [names]
            commonName = supplied
            END
            openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$2" -keyout brief/key -out brief/csr
            openssl ca -batch -notext -config brief/settings -cert ca.crt -keyfile ca.key -in brief/csr -out brief/crt -enddate "$3"
            openssl pkcs12 -export -in brief/crt -inkey brief/key -certfile ca.crt -name node -out brief/p12 \
                -passout env:UITTO_TLS_PASSWORD
            mv brief/p12 "$2.p12"
            rm -r brief
            """;

    /** The exit code and the output of a program. */
    record Outcome(int exitCode, String output) {}

    private Certificates() {}

    static Outcome make(String password, Object... arguments) throws IOException, InterruptedException {
        return run(
                password,
                Stream.concat(Stream.of("sh", CONFIG.resolve("make-certificates")), Stream.of(arguments))
                        .map(Object::toString)
                        .toList());
    }

    /** Creates the operator certificates {@code names} in {@code folder}, with {@link #PASSWORD}. */
    public static Path create(Path folder, String... names) throws IOException, InterruptedException {
        Outcome outcome = make(
                PASSWORD,
                Stream.concat(Stream.of("--operator", folder), Stream.of(names)).toArray());
        if (outcome.exitCode() != 0) {
            throw new IOException(outcome.output());
        }
        return folder;
    }

    /** Issues a short-lived certificate for {@code name}, signed by the CA in {@code folder}. */
    static void makeShortLived(Path folder, String name, Duration life) throws IOException, InterruptedException {
        String end = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT)
                .withZone(ZoneOffset.UTC)
                .format(Instant.now().plus(life));
        Outcome outcome =
                run(PASSWORD, List.of("sh", "-ec", SHORT_LIVED_SCRIPT, "brief", folder.toString(), name, end));
        if (outcome.exitCode() != 0) {
            throw new IOException(outcome.output());
        }
    }

    static Outcome run(String password, List<String> command) throws IOException, InterruptedException {
        Programs.assumeOpenSsl();
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("UITTO_TLS_PASSWORD", password);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }
}
