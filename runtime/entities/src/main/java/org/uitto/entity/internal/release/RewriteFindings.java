package org.uitto.entity.internal.release;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.internal.machine.UnreadableValues;

/** The results of one pass of a {@link RecordRewriter} so far. Not thread-safe. */
public final class RewriteFindings {
    /** The classes whose old versions the rewritten records no longer have. */
    final Set<String> rewritten = new TreeSet<>();

    /** The classes of the records that were not rewritten. */
    final Set<String> kept = new TreeSet<>();

    UnreadableValues unreadable = UnreadableValues.NONE;

    /** See {@link StoredValue#rewrite}. */
    @Nullable
    public RestingValue rewrite(StoredValue stored, KryoCodec codec, VersionDifferences differences) {
        return stored.rewrite(
                codec, rewritten, kept, differences, error -> unreadable = unreadable.plus("State " + error));
    }
}
