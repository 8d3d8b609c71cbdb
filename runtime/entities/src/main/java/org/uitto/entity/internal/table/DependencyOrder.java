package org.uitto.entity.internal.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Orders records by their references. It uses Tarjan's algorithm, without recursion, because a chain can have any length. */
public final class DependencyOrder {
    private static final class Visit<T> {
        final T node;
        final Iterator<T> rest;

        /** Its place in the search; the highest number once it is in a group. */
        int number;

        int lowest;

        Visit(T node, Iterator<T> rest, int number) {
            this.node = node;
            this.rest = rest;
            this.number = number;
            this.lowest = number;
        }
    }

    private DependencyOrder() {}

    /** Returns the nodes that the roots reach, each after its predecessors. Those of a group form a cycle. */
    public static <T> List<List<T>> of(List<T> roots, Function<T, List<T>> predecessors) {
        List<List<T>> groups = new ArrayList<>();
        Map<T, Visit<T>> visits = new HashMap<>();
        Deque<Visit<T>> path = new ArrayDeque<>();
        Deque<Visit<T>> ungrouped = new ArrayDeque<>();
        for (Iterator<T> starts = roots.iterator(); starts.hasNext() || !path.isEmpty(); ) {
            Visit<T> current = path.peek();
            if (current == null || current.rest.hasNext()) {
                T next = current == null ? starts.next() : current.rest.next();
                Visit<T> known = visits.get(next);
                if (known == null) {
                    path.push(new Visit<>(next, predecessors.apply(next).iterator(), visits.size()));
                    ungrouped.push(path.element());
                    visits.put(next, path.element());
                } else if (current != null) {
                    current.lowest = Math.min(current.lowest, known.number);
                }
                continue;
            }
            path.pop();
            if (current.lowest < current.number) {
                path.element().lowest = Math.min(path.element().lowest, current.lowest);
                continue;
            }
            List<T> group = new ArrayList<>(1);
            while (current.number != Integer.MAX_VALUE) {
                Visit<T> member = ungrouped.pop();
                member.number = Integer.MAX_VALUE;
                group.add(member.node);
            }
            groups.add(group);
        }
        return groups;
    }
}
