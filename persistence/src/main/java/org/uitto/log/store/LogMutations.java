package org.uitto.log.store;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.kryo.KeptRecord;
import org.uitto.log.LogMutation;

/**
 * A journal event of a log: the mutations that accumulated while the previous write was in flight.
 *
 * @param mutations in order; at least one
 */
@InternalApi
public record LogMutations(List<LogMutation> mutations) implements KeptRecord {
    public LogMutations {
        mutations = List.copyOf(mutations);
    }
}
