package org.uitto.samples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A client of the JSON gateway. In a request, {@code '} stands for a double quote and {@code <text>} for the text in base64.
 *
 * @param token empty for none
 */
record JsonClient(HttpClient http, URI endpoint, String token) {
    private static final Pattern BYTES = Pattern.compile("<([^>]*)>");

    static JsonClient of(URI endpoint) {
        return new JsonClient(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), endpoint, "");
    }

    JsonClient at(URI other) {
        return new JsonClient(http, other, token);
    }

    JsonClient login(String user, String password) {
        return new JsonClient(
                http,
                endpoint,
                ok("auth/authenticate", "{'name':'" + user + "','password':'" + password + "'}")
                        .path("token")
                        .asText());
    }

    /** Returns the lines of the response as they arrive. */
    Stream<String> stream(String path, String request) {
        String body = BYTES.matcher(request.replace('\'', '"'))
                .replaceAll(found ->
                        '"' + Base64.getEncoder().encodeToString(found.group(1).getBytes(UTF_8)) + '"');
        HttpRequest.Builder post =
                HttpRequest.newBuilder(endpoint.resolve("/v3/" + path)).POST(HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            post.header("Authorization", token);
        }
        return http.sendAsync(post.build(), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
    }

    /** Returns the first message of the response. */
    JsonNode call(String path, String request) {
        try (Stream<String> lines = stream(path, request)) {
            return new ObjectMapper().readTree(lines.findFirst().orElseThrow());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode ok(String path, String request) {
        JsonNode response = call(path, request);
        assertFalse(response.has("error"), () -> path + " " + request + ": " + response);
        return response;
    }

    /** Returns the message of the error, or the reason for which a watch is canceled; empty if the request succeeds. */
    String error(String path, String request) {
        JsonNode response = call(path, request);
        return response.findPath("message").asText()
                + response.findPath("cancel_reason").asText();
    }

    /** Adds a user with the password {@code secret} and a role of the same name, which has one permission. */
    void addUser(String name, String type, String key, String rangeEnd) {
        ok("auth/user/add", "{'name':'" + name + "','password':'secret'}");
        ok("auth/role/add", "{'name':'" + name + "'}");
        ok("auth/user/grant", "{'user':'" + name + "','role':'" + name + "'}");
        ok(
                "auth/role/grant",
                "{'name':'" + name + "','perm':{'permType':'" + type + "','key':<" + key + ">,'range_end':<" + rangeEnd
                        + ">}}");
    }

    /** Enables authentication, and returns the client of the user root. */
    JsonClient enableAuth() {
        addUser("root", "READ", "a", "");
        ok("auth/enable", "{}");
        return login("root", "secret");
    }
}
