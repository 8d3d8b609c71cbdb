package org.uitto.snapshot;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file names of the snapshot store. A snapshot's name consists of a readable prefix of its persistence id, the
 * SHA-256 of the persistence id, the sequence number, the timestamp and the save number:
 * {@code counter_1-9f86...-42-1700000000000-7.snapshot}. For any persistence id, it has only lower-case letters,
 * digits, {@code _}, {@code -} and {@code .}, and at most 167 characters.
 */
final class FileNames {
    static final String IDENTITY = "identity";
    static final String SNAPSHOT = ".snapshot";
    static final String WRITING = ".writing";
    private static final int READABLE_CHARS = 32;
    private static final Pattern PATTERN =
            Pattern.compile("[a-z0-9_]{0,32}-([0-9a-f]{64})-(\\d{1,19})-(\\d{1,19})-(\\d{1,19})\\.snapshot");

    private FileNames() {}

    /** Returns the prefix that all snapshot files of a persistence id share, without the dash. */
    static String stem(String persistenceId) {
        String start = persistenceId.substring(0, Math.min(READABLE_CHARS, persistenceId.length()));
        String readable = start.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "_");
        return readable.substring(0, Math.min(READABLE_CHARS, readable.length())) + "-" + hash(persistenceId);
    }

    private static String hash(String persistenceId) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(chars(persistenceId)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(
                    "Cannot compute the name of a snapshot file: this JVM does not support SHA-256.", e);
        }
    }

    /** Returns the UTF-16 code units, which unlike UTF-8 distinguish ids with unpaired surrogates. */
    static byte[] chars(String text) {
        ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * text.length());
        bytes.asCharBuffer().put(text);
        return bytes.array();
    }

    static String snapshot(String stem, SnapshotKey key) {
        return stem + "-" + key.sequenceNr() + "-" + key.timestampMillis() + "-" + key.saveNumber() + SNAPSHOT;
    }

    /** Parses a file name; empty if it is not the name of a snapshot. */
    static Optional<ParsedName> parse(String name) {
        Matcher form = PATTERN.matcher(name);
        if (!form.matches()) {
            return Optional.empty();
        }
        try {
            SnapshotKey key = new SnapshotKey(
                    Long.parseLong(form.group(2)), Long.parseLong(form.group(3)), Long.parseLong(form.group(4)));
            ParsedName named = new ParsedName(name.substring(0, form.end(1)), key);
            return Optional.of(named)
                    .filter(found -> snapshot(found.stem(), key).equals(name));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The parts of a snapshot's file name. */
    record ParsedName(String stem, SnapshotKey key) {}
}
