package org.uitto.samples.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Issues and verifies the tokens of one node. A token is signed with the replicated key, so every node can verify it. As in etcd, it expires
 * on a node once its TTL has passed both since it was issued and since it was last used there. Thread-safe.
 */
public final class Tokens {
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 32;
    private static final int MAX_REMEMBERED = 100_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private record Verified(ByteString key, Caller caller) {}

    private final Duration ttl;
    private final LongSupplier clockMillis;
    private final Cache<String, Verified> inUse;

    /** @param clockMillis the time since the epoch */
    public Tokens(Duration ttl, LongSupplier clockMillis) {
        this.ttl = ttl;
        this.clockMillis = clockMillis;
        this.inUse = CacheBuilder.newBuilder()
                .maximumSize(MAX_REMEMBERED)
                .expireAfterAccess(ttl)
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return TimeUnit.MILLISECONDS.toNanos(clockMillis.getAsLong());
                    }
                })
                .build();
    }

    /** Generates a value for {@link AuthState#tokenKey}. */
    public static ByteString newKey() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return ByteString.copyFrom(key);
    }

    /** Returns a token for the current password of {@code user}. */
    public String issue(AuthState state, String user) {
        byte[] name = user.getBytes(UTF_8);
        ByteBuffer token = ByteBuffer.allocate(2 * Long.BYTES + name.length + SIGNATURE_BYTES)
                .putLong(clockMillis.getAsLong())
                .putLong(state.user(user).passwordRevision())
                .put(name);
        token.put(sign(state.tokenKey(), token.array(), token.position()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    /**
     * Returns the owner of {@code token}. {@link Access#of} checks whether its password has changed since.
     *
     * @throws AuthError.Denial if the token has expired or was not signed with {@code key}
     */
    Caller verify(String token, ByteString key) {
        Verified known = inUse.getIfPresent(token);
        if (known == null || !known.key().equals(key)) {
            known = new Verified(key, decode(token, key).orElseThrow(AuthError.INVALID_TOKEN::denial));
            inUse.put(token, known);
        }
        return known.caller();
    }

    private Optional<Caller> decode(String token, ByteString key) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
        int signed = bytes.length - SIGNATURE_BYTES;
        if (signed < 2 * Long.BYTES
                || !MessageDigest.isEqual(sign(key, bytes, signed), Arrays.copyOfRange(bytes, signed, bytes.length))) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes, 0, signed);
        long ageMillis = clockMillis.getAsLong() - fields.getLong();
        long passwordRevision = fields.getLong();
        return ageMillis >= ttl.toMillis()
                ? Optional.empty()
                : Optional.of(new Caller(UTF_8.decode(fields).toString(), passwordRevision));
    }

    private static byte[] sign(ByteString key, byte[] bytes, int length) {
        return Hashing.hmacSha256(key.toByteArray()).hashBytes(bytes, 0, length).asBytes();
    }
}
