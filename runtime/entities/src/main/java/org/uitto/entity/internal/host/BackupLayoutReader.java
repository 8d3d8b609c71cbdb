package org.uitto.entity.internal.host;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.backup.EntityLayoutReader;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.LayoutReader;
import org.uitto.entity.internal.split.SliceReconciler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.EntityAddressing;

/** Reads the layout of an entity type for a backup. */
public final class BackupLayoutReader implements EntityLayoutReader {
    /** Called by the service loader. */
    public BackupLayoutReader() {}

    @Override
    public CompletionStage<Layout> read(ActorSystem<?> system, String type) {
        return read(new EntityNode(system), type);
    }

    @Override
    public Optional<EntityAddressing> addressingOf(String type) {
        EntityTypeKey<?> key = new EntityTypeKey<>(type);
        return Optional.of(new EntityEnvelopes(key, key.group(), 1));
    }

    @Override
    public Optional<SliceOwners> owners(ActorSystem<?> system, String type, List<String> contacts) {
        return Optional.of(new SliceReconciler(new EntityNode(system), type, contacts));
    }

    /** Reads the layout through {@code raft}, which need not be the extension of its actor system. */
    public static CompletionStage<Layout> read(Raft raft, String type) {
        return read(new EntityNode(raft), type);
    }

    private static CompletionStage<Layout> read(EntityNode node, String type) {
        EntityTypeKey<?> key = new EntityTypeKey<>(type);
        LayoutReader reader = new LayoutReader(node, key);
        return reader.read(Consistency.linearizable(), false)
                .thenApply(layout -> describe(node, key, layout))
                .exceptionallyCompose(failure -> {
                    if (StageFailures.causeOf(failure) instanceof ReplicationException.Rejected) {
                        return completedFuture(Layout.UNSPLIT); // An ordinary actor with such a name.
                    }
                    // No split can advance without a leader, and the groups of an unsplit type are independent.
                    return reader.read(Consistency.local(), false)
                            .thenCompose(known -> known.splits().isEmpty()
                                    ? completedFuture(new Layout(ownersIn(key, known), Set.of(), Set.of(), "", false))
                                    : failedFuture(failure));
                });
    }

    private static Layout describe(EntityNode node, EntityTypeKey<?> key, GroupLayout layout) {
        node.learnParts(key, layout);
        List<String> names = layout.everOwned(0, EntityTypeKey.SLICES - 1).stream()
                .map(number -> GroupLayout.nameOf(key, number))
                .sorted()
                .toList();
        Set<String> ofMoves = groupsOf(key, layout, split -> split.isMove() && split.isEffective())
                        .isEmpty()
                ? Set.of()
                : names.stream()
                        .flatMap(name -> Stream.of(name, node.raftGroupOf(name)))
                        .collect(Collectors.toSet());
        Set<String> splitOff = groupsOf(key, layout, split -> split.isEffective() && !split.isMove());
        Set<String> withoutSlices = new HashSet<>(groupsOf(key, layout, split -> !split.isEffective()));
        if (layout.initialGroups() > 0) {
            IntStream.range(layout.nextNumber(), EntityTypeKey.SLICES)
                    .forEach(number -> withoutSlices.add(GroupLayout.nameOf(key, number)));
        }
        return new Layout(
                names.stream().filter(name -> node.logOf(name).isEmpty()).toList(),
                withoutSlices,
                splitOff,
                layout.pending().map(split -> split.phase().name()).orElse(""),
                layout.pending().filter(Split::isBeforeCut).isPresent(),
                ofMoves);
    }

    private static List<String> ownersIn(EntityTypeKey<?> key, GroupLayout layout) {
        return layout.groups(key).stream().map(EntityGroup::name).sorted().toList();
    }

    private static Set<String> groupsOf(EntityTypeKey<?> key, GroupLayout layout, Predicate<Split> filter) {
        return layout.splits().stream()
                .filter(filter)
                .map(split -> GroupLayout.nameOf(key, split.number()))
                .collect(Collectors.toSet());
    }
}
