package org.uitto.log.store.internal;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/**
 * Finds the manifest with which a snapshot starts if it owns files. Layout: the text "UittoFls", the length of the manifest (4 bytes), and
 * the manifest. Any other snapshot starts with the byte 1. Not thread-safe.
 */
public final class ManifestPrefix {
    private static final ByteString MAGIC = ByteString.fromString("UittoFls");
    private static final int HEADER_BYTES = MAGIC.length() + Integer.BYTES;
    private static final int MAX_MANIFEST_BYTES = 16 << 20;

    private ByteString prefix = ByteString.emptyByteString();

    /** Returns the first bytes of a snapshot that has this manifest. */
    public static byte[] encode(byte[] manifest) {
        return ByteBuffer.allocate(HEADER_BYTES + manifest.length)
                .put(MAGIC.asByteBuffer())
                .putInt(manifest.length)
                .put(manifest)
                .array();
    }

    /** Adds the next bytes of the snapshot, and ignores those after the manifest. */
    public ManifestPrefix add(ByteString bytes) {
        ByteString rest = bytes;
        for (int count = missingBytes(); count > 0 && !rest.isEmpty(); count = missingBytes()) {
            prefix = prefix.concat(rest.take(count).compact());
            rest = rest.drop(count);
        }
        return this;
    }

    /** Returns the number of bytes that are needed next; 0 when {@link #manifest} is final. */
    public int missingBytes() {
        return Math.max(HEADER_BYTES, lengthBytes()) - prefix.length();
    }

    /** Returns the offset at which the rest of the snapshot starts. */
    public int lengthBytes() {
        if (prefix.length() < HEADER_BYTES || !prefix.take(MAGIC.length()).equals(MAGIC)) {
            return 0;
        }
        int declared = prefix.slice(MAGIC.length(), HEADER_BYTES).asByteBuffer().getInt();
        return HEADER_BYTES
                + Math.max(0, Math.min(declared, MAX_MANIFEST_BYTES)); // A truncated manifest does not parse.
    }

    /** Returns the manifest, which is not validated; empty if the snapshot owns no files. */
    public Optional<ByteString> manifest() {
        return lengthBytes() == 0 ? Optional.empty() : Optional.of(prefix.drop(HEADER_BYTES));
    }
}
