package org.uitto.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.tools.commandline.SettingsRefused;

/** The requests that the console serves and refuses. */
class ConsoleServerTest {
    private final ConsoleServer server =
            new ConsoleServer(0, Map.of("/api/echo", query -> jsonObject().put("data", query.required("id"))));
    private final URI link = URI.create(server.link());

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /api/echo?id=a%2B+%C3%A4     | 127.0.0.1:9       |                    | own   | 200 | {"data":"a+ ä"}
            GET /api/echo?id=1               | localhost:9       | http://localhost:9 | own   | 200 | no-store
            GET /api/echo?id=1               | localhost:9       |                    |       | 401 | Open the link
            GET /api/echo?id=1               | localhost:9       |                    | other | 401 | Open the link
            GET /api/echo?id=1               | localhost:9       | http://localhost:8 | own   | 403 | other origins
            GET /api/echo?id=1               | localhost:9       | null               | own   | 403 | other origins
            GET /api/echo?id=1               | localhost.example |                    | own   | 421 | host names
            POST /api/echo?id=1              | localhost:9       |                    | own   | 405 | read-only
            GET /api/echo                    | localhost:9       |                    | own   | 400 | lacks the parameter
            GET /entity?type=Cart&id=1       | localhost:9       |                    |       | 200 | <title>Uitto
            GET /shared/tokens.css           | localhost:9       |                    |       | 200 | text/css
            GET /console/../cluster/feed.js  | localhost:9       |                    |       | 404 | no such page
            """)
    void servesDataOnlyToItsOwnPagesWithTheSecret(
            String request, String host, String origin, String bearer, int status, String text) throws IOException {
        String secret = link.getFragment().replace("secret=", "");
        String headers = "Host: " + host + "\r\nConnection: close\r\n"
                + (origin == null ? "" : "Origin: " + origin + "\r\n")
                + (bearer == null ? "" : "Authorization: Bearer " + bearer.replace("own", secret) + "\r\n");
        try (Socket socket = new Socket(link.getHost(), link.getPort())) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);

            assertTrue(response.startsWith("HTTP/1.1 " + status) && response.contains(text), response);
            assertFalse(response.contains(secret));
        }
    }

    @Test
    void aPortInUseIsRefused() {
        String message = assertThrows(SettingsRefused.class, () -> new ConsoleServer(link.getPort(), Map.of()))
                .toString();
        assertTrue(message.contains("--port: cannot listen at " + link.getAuthority()), message);
    }
}
