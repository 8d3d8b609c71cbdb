package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.internal.testing.Etcdctl;
import org.uitto.tools.server.LoopbackPorts;

/** Sends the same requests to etcd and to this service, and compares the responses. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
class SameAsEtcdTest {
    /** Sends a request to one server. */
    private interface Requester {
        String ask(String request) throws IOException, InterruptedException;
    }

    private static final Pattern REVISION = Pattern.compile("\"revision\":\"([0-9]+)\"");

    private final ExecutorService pool = Executors.newSingleThreadExecutor();
    private volatile String firstRevision = ""; // The same for both servers, since they get the same requests.
    private DebianEtcd etcd;
    private EmbeddedEtcd ours;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException, InterruptedException {
        assumeTrue(
                DebianEtcd.has("etcd") && DebianEtcd.has("etcdctl"),
                "Needs the programs of Debian's packages etcd-server and etcd-client");
        etcd = DebianEtcd.start(Files.createDirectory(folder.resolve("etcd")), LoopbackPorts::one);
        ours = EmbeddedEtcd.start(folder.resolve("ours"));
    }

    @AfterAll
    void stop() {
        pool.shutdown();
        if (etcd != null) {
            etcd.close();
        }
        if (ours != null) {
            ours.close();
        }
    }

    @Tag("thorough")
    @Test
    void etcdctlOutputMatchesEtcd(@TempDir Path folder) throws Exception {
        assertSame(
                "etcdctl.txt",
                new Etcdctl(etcd.endpoint(), Files.createDirectory(folder.resolve("theirs")))::run,
                new Etcdctl(ours.endpoint().toString(), Files.createDirectory(folder.resolve("own")))::run);
    }

    @Tag("long")
    @Test
    void usersAndPermissionsMatchEtcd(@TempDir Path folder) throws Exception {
        try (DebianEtcd theirs = DebianEtcd.start(folder, LoopbackPorts::one);
                EmbeddedEtcd own = EmbeddedEtcd.start(folder.resolve("own"))) {
            assertSame(
                    "auth.txt",
                    new Etcdctl(theirs.endpoint(), folder)::run,
                    new Etcdctl(own.endpoint().toString(), folder)::run);
        }
    }

    @Test
    void jsonResponsesMatchEtcd() throws Exception {
        assertSame(
                "json.txt",
                request -> post(etcd.endpoint(), request),
                request -> post(ours.endpoint().toString(), request));
    }

    private void assertSame(String requests, Requester theirs, Requester own) throws Exception {
        List<String> differences = new ArrayList<>();
        for (String request : lines(requests)) {
            Future<String> theirAnswer = pool.submit(() -> theirs.ask(request));
            String actual = own.ask(request);
            String expected = theirAnswer.get();
            if (!expected.equals(actual)) {
                differences.add(request + "\n  etcd:\n" + expected + "\n  here:\n" + actual);
            }
        }
        assertEquals("", String.join("\n\n", differences));
    }

    private static List<String> lines(String resource) throws IOException {
        try (var text = Objects.requireNonNull(SameAsEtcdTest.class.getResourceAsStream(resource))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        }
    }

    /** Returns the status and the body, with server-specific values normalized. */
    private String post(String endpoint, String line) throws IOException {
        String request = line.replaceFirst("^[0-9]+: ", "");
        long maxLines = request.equals(line) ? Long.MAX_VALUE : Long.parseLong(line.substring(0, line.indexOf(':')));
        int space = request.indexOf(' ');
        // Not HttpClient, which cannot parse the HTTP trailers that etcd sends with an error.
        HttpURLConnection http = (HttpURLConnection) URI.create(endpoint + "/v3/" + request.substring(0, space))
                .toURL()
                .openConnection();
        http.setDoOutput(true);
        http.getOutputStream()
                .write(request.substring(space + 1)
                        .replace("$FIRST", firstRevision)
                        .getBytes(StandardCharsets.UTF_8));
        int status = http.getResponseCode();
        try (BufferedReader response = new BufferedReader(new InputStreamReader(
                status < 400 ? http.getInputStream() : http.getErrorStream(), StandardCharsets.UTF_8))) {
            String body = response.lines().limit(maxLines).collect(Collectors.joining("\n"));
            Matcher revision = REVISION.matcher(body);
            if (firstRevision.isEmpty() && revision.find()) {
                firstRevision = revision.group(1);
            }
            String comparable = body.replaceAll("\"(cluster_id|member_id|raft_term)\":\"[0-9]+\"", "\"$1\":\"N\"")
                    .replaceAll("\"ID\":\"[0-9]{15,}\"", "\"ID\":\"N\"")
                    .replaceAll("\"TTL\":\"(2[0-9]|30)\"", "\"TTL\":\"30\"");
            return status + " " + comparable;
        }
    }
}
