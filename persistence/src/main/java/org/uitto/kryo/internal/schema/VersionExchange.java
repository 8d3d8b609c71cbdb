package org.uitto.kryo.internal.schema;

import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.util.ByteString;

/** Passes the {@link ClassVersions} of a replica to the readers of its events in other processes. Thread-safe. */
public final class VersionExchange {
    /** The serialized versions, and their hash, which is 0 if there are none. */
    public record Exported(long hash, ByteString bytes) {}

    private final ClassVersions versions;
    private final Set<Long> imported = ConcurrentHashMap.newKeySet();
    private Exported latest = new Exported(0, ByteString.emptyByteString());
    private int latestSize;

    VersionExchange(ClassVersions versions) {
        this.versions = versions;
    }

    public synchronized Exported export() {
        int size = versions.size();
        if (size != latestSize) {
            byte[] bytes = versions.toBytes();
            latest = new Exported(
                    UUID.nameUUIDFromBytes(bytes).getMostSignificantBits(), ByteString.fromArrayUnsafe(bytes));
            latestSize = size;
        }
        return latest;
    }

    public boolean hasImported(long hash) {
        return imported.contains(hash);
    }

    /** Adds the versions of another process. A member takes only {@linkplain ClassFacts#isLogged those that a leader would log}. */
    public void importFrom(Exported other, boolean isMember) {
        if (isMember) {
            versions.restoreLogged(other.bytes.toArray());
        } else {
            versions.restore(other.bytes.toArray());
        }
        imported.add(other.hash);
    }
}
