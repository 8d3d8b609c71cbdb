package org.uitto.samples.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class TokensTest {
    private static final Duration TTL = Duration.ofMinutes(5);
    private static final ByteString KEY = Tokens.newKey();
    private static final AuthState STATE = AuthChange.of(AuthChange.Kind.ADD_USER, "änn", "")
            .applyTo(new AuthState(1, KEY, TreePMap.empty(), TreePMap.empty()));

    private final AtomicLong nowMillis = new AtomicLong(1_800_000_000_000L);
    private final Map<Long, Long> reported = new HashMap<>();
    private final Tokens here = new Tokens(TTL, nowMillis::get, () -> reported);
    private final Tokens elsewhere = new Tokens(TTL, nowMillis::get, () -> reported);

    private static void assertInvalid(Tokens tokens, String token, ByteString key) {
        assertEquals(
                AuthError.INVALID_TOKEN,
                assertThrows(AuthError.Denial.class, () -> tokens.verify(token, key))
                        .error());
    }

    @Test
    void anotherNodeAcceptsAToken() {
        assertEquals(
                new Caller("änn", 2),
                elsewhere.verify(here.issue(STATE, "änn"), KEY).caller());
    }

    @Test
    void withoutReportsATokenExpiresWhereItIsNotUsed() {
        String token = here.issue(STATE, "änn");
        for (int i = 0; i < 5; i++) {
            nowMillis.addAndGet(TTL.toMillis() - 1);
            assertEquals("änn", here.verify(token, KEY).caller().user());
        }

        assertInvalid(elsewhere, token, KEY);
        nowMillis.addAndGet(TTL.toMillis());
        assertInvalid(here, token, KEY);
    }

    @Test
    void rejectsAnAlteredTokenAndOneOfAnotherKey() {
        String token = here.issue(STATE, "änn");
        here.verify(token, KEY);

        assertInvalid(here, token, Tokens.newKey());
        assertInvalid(here, "not base64!", KEY);
        for (int i = 0; i < token.length() - 1; i++) { // The last character has unused bits.
            assertInvalid(here, token.substring(0, i), KEY);
            assertInvalid(
                    here, token.substring(0, i) + (token.charAt(i) == 'A' ? 'B' : 'A') + token.substring(i + 1), KEY);
        }
    }

    @Test
    void theRequestsOfOneStreamKeepATokenValidOnAllNodes() {
        String token = here.issue(STATE, "änn");
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        Credentials stream = Credentials.of(headers, here, null);
        int reportCount = 0;
        for (int second = 0; second < 2 * TTL.toSeconds(); second++) {
            nowMillis.addAndGet(1_000);
            stream.caller(STATE);
            for (long id : here.takeUnreported()) {
                reported.put(id, nowMillis.get());
                reportCount++;
            }
        }
        assertEquals(20, reportCount);
        assertEquals("änn", elsewhere.verify(token, KEY).caller().user());

        nowMillis.addAndGet(TTL.toMillis());

        assertEquals("änn", stream.caller(STATE).user());
        assertEquals(List.of(), here.takeUnreported(), "an expired token is not renewed");
        assertInvalid(elsewhere, token, KEY);
    }
}
