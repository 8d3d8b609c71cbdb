package org.uitto.samples.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.internal.testing.DebianEtcd;
import org.uitto.internal.testing.Etcdctl;
import org.uitto.tools.server.LoopbackPorts;

/** Sends the same requests to etcd and to this service, and compares the responses. */
@Timeout(300)
@Tag("thorough")
class SameAsEtcdTest {
    private static final Pattern REVISION = Pattern.compile("\"revision\":\"([0-9]+)\"");

    private static final int READ_TIMEOUT_MILLIS = 25_000;
    private static final int MAX_ETCD_STARTS = 3;

    private final ExecutorService pool = Executors.newSingleThreadExecutor();
    private String firstRevision = ""; // The same for both servers, since they get the same requests.

    @BeforeAll
    static void requireEtcd() {
        assumeTrue(
                DebianEtcd.has("etcd") && DebianEtcd.has("etcdctl"),
                "Needs the programs of Debian's packages etcd-server and etcd-client");
    }

    @AfterEach
    void stop() {
        pool.shutdown();
    }

    @Test
    void etcdctlOutputMatchesEtcd(@TempDir Path folder) throws Exception {
        assertSameOutput(
                "etcdctl.txt",
                folder,
                Files.createDirectory(folder.resolve("theirs")),
                Files.createDirectory(folder.resolve("own")));
    }

    @Tag("long")
    @Test
    void usersAndPermissionsMatchEtcd(@TempDir Path folder) throws Exception {
        assertSameOutput("auth.txt", folder, folder, folder);
    }

    @Test
    void jsonResponsesMatchEtcd(@TempDir Path folder) throws Exception {
        List<String> requests = lines("json.txt");
        List<String> expected = responsesOfEtcd(requests, folder);
        try (EmbeddedEtcd own = EmbeddedEtcd.start(folder.resolve("ours"))) {
            assertSame(requests, expected, postAll(own.endpoint().toString(), requests));
        }
    }

    /** Starts again if etcd itself does not reply, which happens rarely and says nothing about this service. */
    private List<String> responsesOfEtcd(List<String> requests, Path folder) throws IOException {
        for (int start = 1; ; start++) {
            try (DebianEtcd etcd =
                    DebianEtcd.start(Files.createDirectory(folder.resolve("etcd" + start)), LoopbackPorts::one)) {
                return postAll(etcd.endpoint(), requests);
            } catch (SocketTimeoutException e) {
                if (start == MAX_ETCD_STARTS) {
                    throw e;
                }
                System.out.println("Starting etcd again. " + e.getMessage());
            }
        }
    }

    private List<String> postAll(String endpoint, List<String> requests) throws IOException {
        List<String> responses = new ArrayList<>();
        for (String request : requests) {
            try {
                responses.add(post(endpoint, request));
            } catch (SocketTimeoutException _) {
                throw new SocketTimeoutException("No response to " + request);
            }
        }
        return responses;
    }

    /** Runs each command of etcdctl against both servers at once, in these two working directories. */
    private void assertSameOutput(String resource, Path data, Path ofTheirs, Path ofOwn) throws Exception {
        try (DebianEtcd etcd = DebianEtcd.start(Files.createDirectory(data.resolve("etcd")), LoopbackPorts::one);
                EmbeddedEtcd ours = EmbeddedEtcd.start(data.resolve("ours"))) {
            Etcdctl theirs = new Etcdctl(etcd.endpoint(), ofTheirs);
            Etcdctl own = new Etcdctl(ours.endpoint().toString(), ofOwn);
            List<String> commands = lines(resource);
            List<String> expected = new ArrayList<>();
            List<String> actual = new ArrayList<>();
            for (String command : commands) {
                Future<String> theirOutput = pool.submit(() -> theirs.run(command));
                actual.add(own.run(command));
                expected.add(theirOutput.get());
            }
            assertSame(commands, expected, actual);
        }
    }

    private static void assertSame(List<String> requests, List<String> expected, List<String> actual) {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            if (!expected.get(i).equals(actual.get(i))) {
                differences.add(requests.get(i) + "\n  etcd:\n" + expected.get(i) + "\n  here:\n" + actual.get(i));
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
        http.setReadTimeout(READ_TIMEOUT_MILLIS);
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
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
