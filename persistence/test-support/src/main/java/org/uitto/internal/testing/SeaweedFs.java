package org.uitto.internal.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/** A real S3-compatible server on loopback, without telemetry. It has one bucket. */
public final class SeaweedFs implements AutoCloseable {
    public static final String BUCKET = "s3://backups";
    public static final String KEY = "test-access-key";
    public static final String SECRET = "test-secret-key";

    /** For processes that use the server. */
    public static final String JAVA_OPTION = "-Daws.disableEc2Metadata=true";

    /** Where {@code .ci/install.sh} installs it. */
    private static final Path PROGRAM =
            Path.of(System.getProperty("user.home"), ".cache/uitto-programs/seaweedfs/bin/weed");

    private static final List<String> SERVERS = List.of("master", "volume", "filer", "s3");

    private final Process process;
    private final int port;

    /** Starts the server with its data in {@code folder}, or skips the test if it is not installed. */
    public SeaweedFs(Path folder, IntSupplier freePorts) throws IOException {
        assumeTrue(Files.isExecutable(PROGRAM), PROGRAM + " is missing; see .ci/install.sh");
        System.setProperty("aws.disableEc2Metadata", "true");
        Path identities =
                Files.writeString(Files.createDirectories(folder).resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(KEY, SECRET));
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=100",
                "-s3",
                "-s3.config=" + identities,
                "-s3.port.iceberg=0",
                "-s3.localSocket=" + folder.resolve("s3.sock"),
                "-filer.localSocket=" + folder.resolve("filer.sock")));
        int[] ports = IntStream.generate(freePorts).limit(2L * SERVERS.size()).toArray();
        for (int i = 0; i < SERVERS.size(); i++) {
            command.add("-" + SERVERS.get(i) + ".port=" + ports[2 * i]);
            command.add("-" + SERVERS.get(i) + ".port.grpc=" + ports[2 * i + 1]);
        }
        port = ports[6];
        Path log = folder.resolve("log");
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Waiting.waitAtMost(Duration.ofMinutes(2))
                    .failFast("the server has exited; see " + log, () -> !process.isAlive())
                    .ignoreExceptions()
                    .until(() -> status("POST", ports[4], "/buckets/backups/") / 100 == 2
                            && status("GET", port, "/status") == 200
                            && status("GET", ports[0], "/dir/assign") == 200); // A volume accepts writes.
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static int status(String method, int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setRequestMethod(method);
        connection.setReadTimeout(5_000);
        try {
            int status = connection.getResponseCode();
            return status == HttpURLConnection.HTTP_CONFLICT ? HttpURLConnection.HTTP_OK : status; // The bucket exists.
        } finally {
            connection.disconnect();
        }
    }

    public int port() {
        return port;
    }

    /** Returns the settings for the server, or a proxy of it, at the loopback {@code port}. The SDK looks nothing up with them. */
    public static String settings(int port) {
        return """
                uitto.backup.s3 { endpoint = "http://127.0.0.1:%d", region = us-east-1, access-key-id = %s, secret-access-key = %s }
                """.formatted(port, KEY, SECRET);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
