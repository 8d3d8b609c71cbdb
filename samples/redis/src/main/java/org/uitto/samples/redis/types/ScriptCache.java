package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.google.common.hash.Hashing;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.OrderedPMap;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * The sources of the Lua scripts, by their SHA-1 digest in lower-case hexadecimal. Immutable.
 *
 * <p>Before protocol version 3 the cache is transient: a node of release 0.2 has none, so it must not be part of snapshots or of state
 * comparisons. Replicas may then hold different scripts, which clients see only as {@code NOSCRIPT}.
 */
public final class ScriptCache {
    /** The maximum size of the scripts of {@code SCRIPT LOAD}, and separately of those of {@code EVAL}. */
    public static final long MAX_BYTES = 16 * 1024 * 1024;

    public static final ScriptCache EMPTY = new ScriptCache(false, Scripts.NONE, Scripts.NONE);

    /** As in Redis 7.4. */
    private static final int MAX_EVALUATED = 500;

    private static final int OVERHEAD_BYTES = 256;

    /** Scripts in the order in which they were added. */
    private record Scripts(OrderedPMap<Bytes, Bytes> sources, long bytes) {
        static final Scripts NONE = new Scripts(OrderedPMap.empty(), 0);

        /** Adds a script and evicts the oldest ones above the limits. */
        Scripts plus(Bytes digest, Bytes source, int maxCount) {
            Scripts next = minus(digest);
            while (!next.sources.isEmpty()
                    && (next.sources.size() >= maxCount || next.bytes + bytesOf(source) > MAX_BYTES)) {
                next = next.minus(next.sources.keySet().iterator().next());
            }
            return new Scripts(next.sources.plus(digest, source), next.bytes + bytesOf(source));
        }

        Scripts minus(Bytes digest) {
            Bytes source = sources.get(digest);
            return source == null ? this : new Scripts(sources.minus(digest), bytes - bytesOf(source));
        }

        private static long bytesOf(Bytes source) {
            return (long) source.length() + OVERHEAD_BYTES;
        }
    }

    private final boolean isDurable;
    private final Scripts loaded;
    private final Scripts evaluated;

    private ScriptCache(boolean isDurable, Scripts loaded, Scripts evaluated) {
        this.isDurable = isDurable;
        this.loaded = loaded;
        this.evaluated = evaluated;
    }

    /** Returns the SHA-1 digest of {@code source} in lower-case hexadecimal. */
    @SuppressWarnings("deprecation") // The protocol prescribes SHA-1.
    public static Bytes digest(Bytes source) {
        return Bytes.of(Hashing.sha1().hashBytes(source.shared()).toString());
    }

    /** Returns the source of a script; null if it is not cached. */
    public @Nullable Bytes source(Bytes digest) {
        Bytes source = loaded.sources.get(digest);
        return source == null ? evaluated.sources.get(digest) : source;
    }

    /** Returns whether {@code SCRIPT LOAD} has added this script. */
    public boolean isLoaded(Bytes digest) {
        return loaded.sources.containsKey(digest);
    }

    /** Returns whether the cache is part of snapshots. */
    public boolean isDurable() {
        return isDurable;
    }

    /** Returns the number of scripts. */
    public int size() {
        return loaded.sources.size() + evaluated.sources.size();
    }

    /** Returns a durable cache. The scripts of a transient one are dropped, because they may differ between replicas. */
    public ScriptCache durable() {
        return isDurable ? this : new ScriptCache(true, Scripts.NONE, Scripts.NONE);
    }

    /** Adds a script of {@code SCRIPT LOAD}, which the scripts of {@code EVAL} cannot evict. */
    public ScriptCache plusLoaded(Bytes source) {
        Bytes digest = digest(source);
        return new ScriptCache(isDurable, loaded.plus(digest, source, Integer.MAX_VALUE), evaluated.minus(digest));
    }

    /** Adds a script of {@code EVAL}. */
    public ScriptCache plusEvaluated(Bytes source) {
        return new ScriptCache(isDurable, loaded, evaluated.plus(digest(source), source, MAX_EVALUATED));
    }

    /** Returns this cache without any scripts. */
    public ScriptCache cleared() {
        return new ScriptCache(isDurable, Scripts.NONE, Scripts.NONE);
    }

    /** Encodes the cache for a snapshot; empty if it is transient. */
    public Optional<Bytes> write() {
        if (!isDurable) {
            return Optional.empty();
        }
        Output output = new Output(1024, -1);
        BytesCodec.writeAll(output, loaded.sources.values().stream().toList());
        BytesCodec.writeAll(output, evaluated.sources.values().stream().toList());
        return Optional.of(Bytes.wrap(output.toBytes()));
    }

    /** Decodes the result of {@link #write}. */
    public static ScriptCache read(Bytes encoded) {
        Input input = new Input(encoded.shared());
        ScriptCache cache = EMPTY.durable();
        for (Bytes source : BytesCodec.readAll(input)) {
            cache = cache.plusLoaded(source);
        }
        for (Bytes source : BytesCodec.readAll(input)) {
            cache = cache.plusEvaluated(source);
        }
        return cache;
    }

    /** Compares the durable contents, so all transient caches are equal. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ScriptCache cache && write().equals(cache.write());
    }

    @Override
    public int hashCode() {
        return isDurable ? size() : -1;
    }
}
