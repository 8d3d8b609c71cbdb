package org.uitto.log.store;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.KeptRecord;
import org.uitto.log.LogMutation;

/**
 * The event that a journal holds: all the mutations that gathered while the write before was under way.
 *
 * @param mutations in the order in which they were decided; at least one
 */
@InternalApi
public record LogMutations(List<LogMutation> mutations) implements KeptRecord {
    public LogMutations {
        mutations = List.copyOf(mutations);
    }
}
