package org.uitto.replicated.internal.machine;

import java.util.List;
import java.util.Set;
import org.uitto.kryo.Omission;

/**
 * The initial state that a replica passes to that of another group on its node, with what its own snapshots would record about it.
 *
 * @param skipped the fields that the state may lack, because this release does not have them
 * @param origin see {@code StateOrigin}
 * @param classNames the classes in the state that other serializers than Kryo write
 */
public record InheritedState(Object state, List<Omission> skipped, long origin, Set<String> classNames) {
    public InheritedState withState(Object part) {
        return new InheritedState(part, skipped, origin, classNames);
    }
}
