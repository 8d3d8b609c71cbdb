package org.uitto.samples.etcd.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Issues and verifies the tokens of one node. A token is signed with the replicated key, so every node can verify it. It expires once
 * its TTL has passed since it was issued, since it was last used on this node, and since any node last reported its use. Thread-safe.
 */
public final class Tokens {
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 32;
    private static final int MAX_REMEMBERED = 100_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The maximum number of times per TTL that the use of a token is reported. */
    private static final int REPORTS_PER_TTL = 10;

    /** A token with a valid signature, whose first bytes are its {@code id}. */
    record Verified(ByteString key, Caller caller, long id, long issuedMillis) {}

    private final Duration ttl;
    private final LongSupplier clockMillis;
    private final Cache<String, Verified> inUse;
    private final Supplier<Map<Long, Long>> reportedUses;
    private final Set<Long> unreported = ConcurrentHashMap.newKeySet();

    /**
     * @param clockMillis the time since the epoch
     * @param reportedUses the replicated time of each token's last use, by id
     */
    public Tokens(Duration ttl, LongSupplier clockMillis, Supplier<Map<Long, Long>> reportedUses) {
        this.reportedUses = reportedUses;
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
     * Verifies {@code token}. {@link Access#of} checks whether its owner's password has changed since.
     *
     * @throws AuthError.Denial if the token has expired or was not signed with {@code key}
     */
    Verified verify(String token, ByteString key) {
        Verified known = inUse.getIfPresent(token);
        if (known == null || !known.key().equals(key)) {
            known = decode(token, key)
                    .filter(signed -> idleMillis(signed) < ttl.toMillis())
                    .orElseThrow(AuthError.INVALID_TOKEN::denial);
            inUse.put(token, known);
        }
        return known;
    }

    /** Records a request with {@code token}, unless that has expired while its stream was idle. */
    void onUse(String token) {
        Verified known = inUse.getIfPresent(token);
        if (known != null && idleMillis(known) >= ttl.toMillis() / REPORTS_PER_TTL) {
            unreported.add(known.id());
        }
    }

    private long idleMillis(Verified token) {
        return clockMillis.getAsLong() - reportedUses.get().getOrDefault(token.id(), token.issuedMillis());
    }

    /** Returns the interval at which to call {@link #takeUnreported}. */
    public Duration reportInterval() {
        return Comparators.min(Duration.ofSeconds(1), ttl.dividedBy(REPORTS_PER_TTL));
    }

    /** Removes and returns the ids of the tokens whose use the other nodes should learn of. */
    public List<Long> takeUnreported() {
        List<Long> ids = unreported.stream().limit(MAX_REMEMBERED).toList();
        ids.forEach(unreported::remove);
        return ids;
    }

    private Optional<Verified> decode(String token, ByteString key) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        int signed = bytes.length - SIGNATURE_BYTES;
        if (signed < 2 * Long.BYTES
                || !MessageDigest.isEqual(sign(key, bytes, signed), Arrays.copyOfRange(bytes, signed, bytes.length))) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes, 0, signed);
        long issuedMillis = fields.getLong();
        long passwordRevision = fields.getLong();
        Caller caller = new Caller(UTF_8.decode(fields).toString(), passwordRevision);
        return Optional.of(new Verified(key, caller, ByteBuffer.wrap(bytes).getLong(signed), issuedMillis));
    }

    private static byte[] sign(ByteString key, byte[] bytes, int length) {
        return Hashing.hmacSha256(key.toByteArray()).hashBytes(bytes, 0, length).asBytes();
    }
}
