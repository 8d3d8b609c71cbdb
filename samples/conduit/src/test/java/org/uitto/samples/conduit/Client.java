package org.uitto.samples.conduit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests to one node, with a user's token unless that is empty. */
record Client(int port, String token) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final JsonMapper JSON = new JsonMapper();

    /** @param status 0 if there was no response */
    record Response(int status, JsonNode body) {
        boolean isDefinite() {
            return status != 0 && status != 503 && status != 504;
        }

        Response expect(int expected) {
            assertThat(status).as("%s", body).isEqualTo(expected);
            return this;
        }

        String at(String pointer) {
            JsonNode value = body.requiredAt(pointer);
            return value.isString() ? value.asString() : value.toString();
        }
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions();
    }

    void awaitReady() {
        await().until(() -> send("GET /actuator/health/readiness").status() == 200);
    }

    Response signUp(String username, String email) {
        return send(
                "POST /api/users {'user':{'username':'" + username + "','email':'" + email + "','password':'secret'}}");
    }

    Response logIn(String email, String password) {
        return send("POST /api/users/login {'user':{'email':'" + email + "','password':'" + password + "'}}");
    }

    Client as(Response account) {
        return new Client(port, account.at("/user/token"));
    }

    /** @param line the method, the path and any JSON, in which single quotes stand for double ones */
    Response send(String line) {
        String[] parts = (line + " ").split(" ", 3);
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(parts[2].replace('\'', '"')))
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT);
        if (!token.isEmpty()) {
            request.header("Authorization", "Token " + token);
        }
        try {
            var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Response(response.statusCode(), JSON.readTree(response.body()));
        } catch (IOException e) {
            return new Response(0, JSON.valueToTree(e.toString()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
