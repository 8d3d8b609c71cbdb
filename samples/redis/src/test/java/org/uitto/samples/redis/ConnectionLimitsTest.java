package org.uitto.samples.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that half-close their connection, never authenticate, or request much more than the heap holds. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // Set before the first test.
@Tag("thorough")
class ConnectionLimitsTest {
    private static final int MAX_CLIENTS = 5;

    private EmbeddedRedis redis;

    @BeforeAll
    void start(@TempDir Path data) {
        var settings =
                ConfigFactory.parseString("uitto-redis { password = secret, max-clients = " + MAX_CLIENTS + " }");
        redis = EmbeddedRedis.start(settings.withFallback(EmbeddedRedis.single(data)), EmbeddedRedis.LOOPBACK, 0);
    }

    @AfterAll
    void stop() {
        redis.close();
    }

    private Socket connect() throws IOException {
        return new Socket(redis.uri().getHost(), redis.uri().getPort());
    }

    /** Authenticates, sends the commands and half-closes the connection. */
    private Socket send(String commands) throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write(("AUTH secret\n" + commands).getBytes(ISO_8859_1));
        socket.shutdownOutput();
        return socket;
    }

    private String exchange(String commands) throws IOException {
        try (Socket socket = send(commands)) {
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1)
                    .replace("\r\n", " ")
                    .trim();
        }
    }

    @Test
    void executesEverythingThatWasSentBeforeAHalfClose() throws IOException {
        assertEquals("+OK +OK +OK +QUEUED *1 :1", exchange("WATCH todo\nMULTI\nRPUSH todo a\nEXEC\n"));
        assertEquals("+OK *2 $4 todo $1 a :0", exchange("BLPOP todo 0\nLLEN todo\n"));
    }

    @Test
    void aClientThatBlocksAfterAHalfCloseTakesNoElement() throws IOException {
        assertEquals("+OK", exchange("BLPOP jobs 0\n"));

        assertEquals("+OK :1 :1", exchange("RPUSH jobs a\nLLEN jobs\n"));
    }

    @Test
    void selectInATransactionAppliesOnlyIfItIsExecuted() throws IOException {
        exchange("SELECT 1\nSET where one\n");

        assertTrue(exchange("MULTI\nSELECT 1\nEXEC\nGET where\n").endsWith("$3 one"));
        assertTrue(
                exchange("WATCH n\nINCR n\nMULTI\nSELECT 1\nEXEC\nGET where\n").endsWith("*-1 $-1"));
    }

    @Test
    void connectionsThatNeverAuthenticateMakeRoomForClients() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < MAX_CLIENTS; i++) {
                silent.add(connect());
            }

            assertEquals("+OK +PONG", exchange("PING\n"));
            assertEquals(-1, silent.getFirst().getInputStream().read());
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void streamsThePipelinedRepliesThatExceedTheOutputLimit() throws IOException {
        int valueBytes = 1_000_000;
        int count = 300;
        exchange("SETRANGE large " + (valueBytes - 1) + " x\n");

        try (Socket socket = send("GET large\n".repeat(count))) {
            long replyBytes = ("$" + valueBytes + "\r\n\r\n").length() + (long) valueBytes;
            assertEquals(
                    "+OK\r\n".length() + count * replyBytes,
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream()));
        }
    }
}
