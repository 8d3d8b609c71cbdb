package org.uitto.replicated.internal.machine;

import java.util.Set;

/**
 * The initial state that a replica passes to that of another group on its node, with what its own snapshots would record about it.
 *
 *
 * @param origin see {@code StateOrigin}
 * @param classNames the classes in the state that other serializers than Kryo write
 */
public record InheritedState(Object state, long origin, Set<String> classNames) {
    public InheritedState withState(Object part) {
        return new InheritedState(part, origin, classNames);
    }
}
