package org.uitto.samples.conduit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.WebRequest;
import org.uitto.entity.Table;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.samples.conduit.storage.User;

/** Hashes passwords with PBKDF2, and issues and checks JSON Web Tokens. */
@Component
final class Authentication {
    private static final Duration VALIDITY = Duration.ofDays(7);
    private static final Pattern CLAIMS = Pattern.compile("\\{\"sub\":\"(.+)\",\"exp\":(\\d+)}");
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The key that signs the tokens. The first node that needs it creates it for all. */
    @Table
    record SigningKey(String secret) {}

    private final BlockingRecords<User> users;
    private final BlockingRecords<SigningKey> keys;
    private final int iterations;
    private volatile String secret = "";

    Authentication(
            BlockingRecords<User> users,
            BlockingRecords<SigningKey> keys,
            @Value("${conduit.hash-iterations}") int iterations) {
        this.users = users;
        this.keys = keys;
        this.iterations = iterations;
    }

    String hashOf(String password) {
        return hashOf(password, randomText(), iterations);
    }

    private static String hashOf(String password, String salt, int count) {
        try {
            var key = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt.getBytes(UTF_8), count, 256));
            return count + ":" + salt + ":" + encode(key.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JDK cannot hash a password", e);
        }
    }

    boolean hasPassword(User user, String password) {
        String[] parts = user.passwordHash().split(":", 3);
        return areEqual(user.passwordHash(), hashOf(password, parts[1], Integer.parseInt(parts[0])));
    }

    String tokenOf(User user) {
        String claims = "{\"sub\":\"" + user.id() + "\",\"exp\":"
                + Instant.now().plus(VALIDITY).getEpochSecond() + "}";
        return signed(encode(claims.getBytes(UTF_8)));
    }

    /** Returns the user of a request; empty if it has no token. */
    Optional<User> viewer(WebRequest request) {
        return Optional.ofNullable(request.getHeader("Authorization"))
                .map(header -> userIdIn(header)
                        .flatMap(users::get)
                        .orElseThrow(() -> new Refusal(401, "token", "is invalid")));
    }

    User user(WebRequest request) {
        return viewer(request).orElseThrow(() -> new Refusal(401, "token", "is missing"));
    }

    private Optional<String> userIdIn(String header) {
        String[] parts = header.split("\\.", 3);
        if (parts.length < 3 || !areEqual("Token " + signed(parts[1]), header)) {
            return Optional.empty();
        }
        return CLAIMS.matcher(new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8))
                .results()
                .filter(claims ->
                        Long.parseLong(claims.group(2)) > Instant.now().getEpochSecond())
                .map(claims -> claims.group(1))
                .findFirst();
    }

    private String signed(String encodedClaims) {
        if (secret.isEmpty()) {
            keys.create("tokens", new SigningKey(randomText()));
            secret = keys.get("tokens").orElseThrow().secret();
        }
        try {
            String text = encode("{\"alg\":\"HS256\",\"typ\":\"JWT\"}".getBytes(UTF_8)) + "." + encodedClaims;
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA256"));
            return text + "." + encode(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JDK cannot sign a token", e);
        }
    }

    private static String randomText() {
        byte[] bytes = new byte[32];
        RANDOM.nextBytes(bytes);
        return encode(bytes);
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Compares in constant time. */
    private static boolean areEqual(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(UTF_8), other.getBytes(UTF_8));
    }
}
