package org.uitto.kryo.internal.release;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Passes the {@link ClassVersions} of a replica to the readers of its events in other processes. Thread-safe. */
public final class VersionExchange {
    /** The serialized versions, and their hash, which is 0 if there are none. */
    public record Exported(long hash, ByteString bytes) {}

    private final ClassVersions versions;
    private final Set<Long> imported = ConcurrentHashMap.newKeySet();
    private Exported latest = new Exported(0, ByteString.emptyByteString());
    private int latestSize;
    private List<String> latestRules = List.of();

    /** A member's own versions together with the imported ones; null until its first import. */
    private volatile @Nullable ClassVersions combined;

    /** The size of its own versions when they were last added to {@link #combined}. */
    private volatile int combinedOwnSize;

    VersionExchange(ClassVersions versions) {
        this.versions = versions;
    }

    public synchronized Exported export() {
        int size = versions.size();
        List<String> rules = new ArrayList<>();
        if (versions.removals().isEnforced()) {
            rules.add(ClassFacts.factOf(ClassFacts.Kind.CHECKS_REMOVALS, ""));
        }
        if (versions.rules().areEnforced()) {
            rules.add(ClassFacts.factOf(ClassFacts.Kind.CHECKS_MIGRATIONS, ""));
        }
        if (size != latestSize || !rules.equals(latestRules)) {
            byte[] bytes = ByteString.fromArrayUnsafe(versions.toBytes())
                    .concat(ByteString.fromArrayUnsafe(ClassVersions.toBytes(rules)))
                    .toArray();
            latestRules = rules;
            latest = new Exported(
                    UUID.nameUUIDFromBytes(bytes).getMostSignificantBits(), ByteString.fromArrayUnsafe(bytes));
            latestSize = size;
        }
        return latest;
    }

    public boolean hasImported(long hash) {
        return imported.contains(hash);
    }

    /** Adds the versions of another process. A member's replicas get only {@linkplain ClassFacts#isLogged those that a leader would log}. */
    public synchronized void importFrom(Exported other, boolean isMember) {
        if (isMember) {
            ClassVersions all = Objects.requireNonNullElseGet(combined, versions::newEmpty);
            all.restore(other.bytes.toArray()).stream()
                    .filter(ClassFacts::isLogged)
                    .forEach(versions.facts()::restore);
            combined = all;
        } else {
            versions.restore(other.bytes.toArray());
        }
        imported.add(other.hash);
    }

    /** Returns the versions that a reader with this listener checks its data against. Nothing must be recorded in the result. */
    public ClassVersions visibleTo(@Nullable VersionListener listener) {
        ClassVersions all = combined;
        if (all == null || listener == null || !listener.usesImportedVersions()) {
            return versions;
        }
        int size = versions.size();
        if (size != combinedOwnSize) {
            all.restore(versions.toBytes());
            combinedOwnSize = size;
        }
        return all;
    }
}
