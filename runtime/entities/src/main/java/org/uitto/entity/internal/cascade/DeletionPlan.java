package org.uitto.entity.internal.cascade;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.References.OnDelete;
import org.uitto.entity.internal.table.DependencyOrder;
import org.uitto.entity.internal.table.Reference;
import org.uitto.entity.internal.table.TableCatalog;
import org.uitto.replicated.internal.machine.RejectionException;

/**
 * The records that a cascade reaches, and an order of their deletion that leaves no orphan. It omits the children that
 * {@linkplain #needsNoOrder need no order}, which are most. Not thread-safe.
 */
final class DeletionPlan {
    /** A record to delete. */
    static final class Node {
        final EntityTypeKey<?> type;
        final String id;

        // The cascade through which it was found; null for the root.
        final @Nullable Reference cause;
        final @Nullable Node parent;

        /** The records that refer to it, and so must not be deleted after it. */
        private final List<Node> children = new ArrayList<>(0);

        private Node(EntityTypeKey<?> type, String id, @Nullable Reference cause, @Nullable Node parent) {
            this.type = type;
            this.id = id;
            this.cause = cause;
            this.parent = parent;
        }
    }

    private record Restriction(Reference reference, String childId, Node parent) {}

    final Node root;
    private final Map<EntityTypeKey<?>, Map<String, Node>> nodes = new HashMap<>();
    private final List<Restriction> restrictions = new ArrayList<>();

    DeletionPlan(EntityTypeKey<?> type, String id) {
        this.root = new Node(type, id, null, null);
        nodesOf(type).put(id, root);
    }

    /** Returns whether the children can go at any time before their parent: they are only cleared, or nothing depends on them. */
    static boolean needsNoOrder(TableCatalog catalog, Reference reference) {
        return switch (reference.onDelete()) {
            case CLEAR -> true;
            case RESTRICT -> false;
            case CASCADE ->
                catalog.fromChildren(reference.child()).isEmpty()
                        && catalog.toParents(reference.child()).stream()
                                .noneMatch(other -> other.onDelete() == OnDelete.RESTRICT);
        };
    }

    private Map<String, Node> nodesOf(EntityTypeKey<?> type) {
        return nodes.computeIfAbsent(type, _ -> new HashMap<>());
    }

    /** Takes a child of a record in the plan, and returns whether that has added the child. */
    boolean add(Reference reference, String childId, String parentId) {
        Node parent = Objects.requireNonNull(nodesOf(reference.parent()).get(parentId));
        if (reference.onDelete() == OnDelete.RESTRICT) {
            restrictions.add(new Restriction(reference, childId, parent));
            return false;
        }
        Map<String, Node> known = nodesOf(reference.child());
        int count = known.size();
        parent.children.add(
                known.computeIfAbsent(childId, _ -> new Node(reference.child(), childId, reference, parent)));
        return known.size() > count;
    }

    /**
     * Returns the records with the children first. Those of a group refer to each other in a cycle. For a single call.
     *
     * @throws org.uitto.replicated.ReplicationException.BrokenReference if a record outside of the plan restricts one in it
     */
    List<List<Node>> groups() {
        for (Restriction each : restrictions) {
            Node child = nodesOf(each.reference.child()).get(each.childId);
            if (child == null) {
                throw new RejectionException(each.reference.remainingChild(each.childId, each.parent.id)).forCaller();
            }
            each.parent.children.add(child);
        }
        return DependencyOrder.of(List.of(root), node -> node.children);
    }
}
