package org.uitto.entity.internal.split;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.layout.Split;
import org.uitto.entity.internal.layout.Split.Phase;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.MoveCommand;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.entity.internal.routing.SplitCommand.Slices;
import org.uitto.platform.Platform;
import org.uitto.replicated.Consistency;

/**
 * Makes the layout and the parents agree with the groups that exist. A group's own slices are authoritative, because it can have got them only
 * from a committed cut. See {@code docs/internals/mechanisms/splitting.md}. Not thread-safe.
 */
public final class SliceReconciler implements SliceOwners {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final EntityNode node;
    private final EntityTypeKey<?> key;
    private final List<String> contacts;
    private final Platform platform;

    /** The numbers of the groups that the nodes run. Every node runs all groups that it knows of, except cancelled ones. */
    private final NavigableSet<Integer> running = new TreeSet<>();

    /** The logs of those that are parts. A type without any has never moved. */
    private final Map<Integer, String> logs = new TreeMap<>();

    /** Asks the nodes at {@code contacts} for their groups. */
    public SliceReconciler(EntityNode node, String type, List<String> contacts) {
        this.node = node;
        this.key = new EntityTypeKey<>(type);
        this.contacts = contacts;
        this.platform = Platform.of(node.system());
        Set<String> groups = platform.join(node.checks().groupsOn(contacts));
        groups.forEach(group -> numberOf(group).ifPresent(running::add));
        platform.join(node.checks().partsOn(contacts, groups))
                .forEach((part, log) -> numberOf(part).ifPresent(number -> logs.put(number, log)));
        running.addAll(logs.keySet());
    }

    private Optional<Integer> numberOf(String group) {
        Matcher name = Pattern.compile("entities([1-9][0-9]{0,3})?-" + Pattern.quote(key.name()))
                .matcher(group);
        return name.matches()
                ? Optional.of(name.group(1) == null ? 0 : Integer.parseInt(name.group(1)) - 1)
                : Optional.empty();
    }

    @Override
    public Map<String, BitSet> ownedAfter(String raftGroup) {
        Map<String, BitSet> byGroup = new TreeMap<>();
        for (int number : numbersIn(raftGroup)) {
            BitSet owned = new BitSet();
            // A group that a move has vacated has had all slices.
            slicesOf(running.tailSet(number, false), Consistency.local(), true)
                    .values()
                    .forEach(slices -> owned.set(
                            slices.firstSlice(), slices.endSlice() == 0 ? EntityTypeKey.SLICES : slices.endSlice()));
            byGroup.put(GroupLayout.nameOf(key, number), owned);
        }
        return byGroup;
    }

    private List<Integer> numbersIn(String raftGroup) {
        return running.stream()
                .filter(number -> raftGroupOf(number).equals(raftGroup))
                .toList();
    }

    private String raftGroupOf(int number) {
        return logs.getOrDefault(number, GroupLayout.nameOf(key, number));
    }

    @Override
    public Optional<String> unconfirmedSuccessorOf(String raftGroup) {
        List<Integer> own = numbersIn(raftGroup);
        if (logs.isEmpty() || own.isEmpty() || own.contains(running.last())) {
            return Optional.empty();
        }
        int number = own.getLast();
        NavigableSet<Integer> numbers = new TreeSet<>(running.tailSet(number, true));
        layout(Consistency.local()).stream()
                .flatMap(layout -> layout.splits().stream())
                .filter(split -> split.phase() == Phase.CANCELLED && split.number() > number)
                .forEach(split -> numbers.remove(split.number()));
        NavigableMap<Integer, Slices> found = slicesOf(numbers, Consistency.local(), true);
        boolean isVacated = found.containsKey(number) && found.get(number).endSlice() == 0;
        return isVacated || found.higherKey(number) != null || numbers.size() == 1
                ? Optional.empty()
                : Optional.of(raftGroupOf(numbers.last()));
    }

    @Override
    public void reconcile() {
        if (running.size() < 2) {
            return;
        }

        NavigableMap<Integer, Slices> found = slicesOf(running, Consistency.local(), true);
        Optional<GroupLayout> layout = layout(Consistency.linearizable());
        if (layout.isEmpty() && found.containsKey(0)) { // A survivor may not even have the number of groups.
            layout = this.<Integer>ask(0, replyTo -> new EntityCommand.GetGroups<>(true, replyTo))
                    .map(GroupLayout::of);
        }
        for (Optional<Split> next = layout.flatMap(known -> nextUpdate(known, found)); next.isPresent(); ) {
            Split update = next.get();
            Optional<GroupLayout> before = layout;
            layout = ask(0, replyTo -> new SplitCommand.UpdateSplit<>(update, replyTo));
            next = layout.equals(before) ? Optional.empty() : layout.flatMap(known -> nextUpdate(known, found));
        }
        layout.ifPresent(known -> repeatCuts(known, found));
    }

    /** Returns the next record that the layout lacks. The coordinator completes the last split, because that may still need its handover. */
    private Optional<Split> nextUpdate(GroupLayout layout, NavigableMap<Integer, Slices> found) {
        int number = layout.pending().map(Split::number).orElse(layout.nextNumber());
        Slices slices = found.get(number);
        boolean hasEnded = found.higherKey(number) != null;
        // The part of a cancelled move may stay in its log.
        boolean wasCancelled = hasEnded && (!running.contains(number) || (slices == null && logs.containsKey(number)));
        if (slices == null && !wasCancelled) {
            return Optional.empty();
        } else if (layout.pending().isEmpty()) {
            // The slice of a cancelled split does not matter, but must be valid. That of the next split is.
            return plan(layout, found.ceilingEntry(number).getValue().firstSlice());
        }
        Split split = layout.pending().get();
        Phase next = switch (split.phase()) {
            case PLANNED -> wasCancelled ? Phase.CANCELLED : Phase.CUTTING;
            case CUTTING -> Phase.CUT;
            case CUT -> Phase.RELEASING;
            default -> Phase.DONE;
        };
        return hasEnded || next == Phase.CUTTING ? Optional.of(split.in(next)) : Optional.empty();
    }

    /** The only member has an id that no node has, so that none bootstraps the group again. */
    private Optional<Split> plan(GroupLayout layout, int firstSlice) {
        SliceRange parent = layout.rangeOf(layout.ownerOf(firstSlice));
        return Optional.of(new Split(
                layout.nextNumber(),
                parent.number(),
                firstSlice,
                parent.endSlice(),
                Phase.PLANNED,
                Map.of("0.recovered", contacts.getFirst())));
    }

    /** A parent keeps its outdated copy while the new group does not reply, because that copy may be the last one. */
    private void repeatCuts(GroupLayout layout, Map<Integer, Slices> found) {
        Set<Integer> unavailable = new HashSet<>();
        for (Split split : layout.splits()) {
            Slices parent = found.get(split.parent());
            boolean isBehind = parent != null && (parent.hasHandover() || parent.endSlice() > split.firstSlice());
            if (split.isEffective()
                    && isBehind
                    && found.containsKey(split.number())
                    && !unavailable.contains(split.parent())) {
                if (this.<Boolean>ask(split.parent(), replyTo -> new SplitCommand.MoveSlices<>(split, replyTo))
                        .isEmpty()) {
                    unavailable.add(split.parent());
                } else if (split.phase().compareTo(Phase.RELEASING) >= 0) {
                    this.<Boolean>ask(
                            split.parent(), replyTo -> new SplitCommand.ReleaseSlices<>(split.number(), replyTo));
                }
            }
        }
    }

    /** Reads from the nearest replicas first, which wakes no quiescent group. */
    @Override
    public List<String> problems() {
        return running.size() < 2 || problems(Consistency.local()).isEmpty()
                ? List.of()
                : problems(Consistency.linearizable());
    }

    private List<String> problems(Consistency consistency) {
        GroupLayout layout = layout(consistency).orElse(null);
        if (layout == null || (layout.splits().isEmpty() && running.last() < layout.nextNumber())) {
            return List.of();
        }
        Set<Integer> numbers = new TreeSet<>(running);
        layout.ranges().forEach(range -> numbers.add(range.number()));
        List<String> problems = new ArrayList<>();
        Map<Integer, Slices> found = slicesOf(numbers, consistency, false);
        numbers.forEach(number -> problemOf(layout, number, found.get(number)).ifPresent(problems::add));
        if (layout.pending().isPresent()) {
            this.<Slices>ask(0, SplitCommand.GetSlices::new)
                    .map(Slices::problem)
                    .filter(text -> !text.isEmpty())
                    .ifPresent(problems::add);
        }
        // A split that has advanced meanwhile explains any difference.
        return problems.isEmpty()
                        || layout(consistency)
                                .filter(now -> !now.equals(layout))
                                .isEmpty()
                ? problems
                : List.of();
    }

    private Optional<String> problemOf(GroupLayout layout, int number, @Nullable Slices own) {
        String group = GroupLayout.nameOf(key, number);
        if (layout.pending()
                .filter(split -> split.phase().compareTo(Phase.CUT) < 0
                        && (split.number() == number || split.parent() == number))
                .isPresent()) {
            return Optional.empty();
        } else if (!layout.everOwned(0, EntityTypeKey.SLICES - 1).contains(number)) {
            return Optional.ofNullable(own)
                    .map(slices -> twoOwners(layout, group, slices.firstSlice(), slices.endSlice()));
        }
        SliceRange routed = layout.rangeOf(number);
        int endSlice = own == null ? routed.firstSlice() : own.endSlice();
        if (endSlice < routed.endSlice()) {
            return Optional.of(describe(endSlice, routed.endSlice()) + " have no owner: " + group
                    + (own == null ? " does not reply" : " has given them up")
                    + ". Start the nodes that are down. If they are lost, run \"recover all\" or restore a backup.");
        }
        return endSlice > routed.endSlice()
                ? Optional.of(twoOwners(layout, group, routed.endSlice(), endSlice))
                : Optional.empty();
    }

    private String twoOwners(GroupLayout layout, String group, int firstSlice, int endSlice) {
        return describe(firstSlice, endSlice) + " have two owners, "
                + GroupLayout.nameOf(key, layout.ownerOf(firstSlice)) + " and " + group
                + ". Run \"recover all --yes\" to keep the entities of the later group; see docs/operate/backup.md.";
    }

    private String describe(int firstSlice, int endSlice) {
        return "Slices " + firstSlice + " to " + (endSlice - 1) + " of entity type " + key.name();
    }

    private Optional<GroupLayout> layout(Consistency consistency) {
        return await(node.<GroupLayout>query(key.group(), consistency, SplitCommand.GetLayout::new, TIMEOUT))
                .filter(layout -> layout.initialGroups() > 0);
    }

    /**
     * Returns the slices of the groups that reply, by number.
     *
     * @param countsPartialCopy whether the first page of a move gives a group all slices. It proves the cut, but the group does not serve yet
     */
    private NavigableMap<Integer, Slices> slicesOf(
            Set<Integer> numbers, Consistency consistency, boolean countsPartialCopy) {
        Map<Integer, CompletionStage<Slices>> replies = new TreeMap<>();
        for (int number : numbers) {
            String group = GroupLayout.nameOf(key, number);
            node.checks().learn(group, contacts);
            boolean mayBeCopy = !logs.isEmpty() && number != 0;
            replies.put(
                    number,
                    mayBeCopy ? slicesOfCopy(group, consistency, countsPartialCopy) : ownSlices(group, consistency));
        }
        NavigableMap<Integer, Slices> found = new TreeMap<>();
        replies.forEach((number, reply) -> await(reply).ifPresent(slices -> found.put(number, slices)));
        return found;
    }

    private CompletionStage<Slices> ownSlices(String group, Consistency consistency) {
        return node.query(group, consistency, SplitCommand.GetSlices::new, TIMEOUT);
    }

    /** Asks a group that a move may have created. The result is null if it has an incomplete copy that does not count. */
    private CompletionStage<Slices> slicesOfCopy(String group, Consistency consistency, boolean countsPartialCopy) {
        return node.<MoveCommand.Progress>query(group, consistency, MoveCommand.GetProgress::new, TIMEOUT)
                .handle((copied, failure) -> {
                    if (failure != null || copied.isComplete()) {
                        return ownSlices(group, consistency);
                    }
                    boolean counts = countsPartialCopy && copied.moveId() != 0;
                    return CompletableFuture.completedFuture(
                            counts ? new Slices(0, EntityTypeKey.SLICES, false, "") : null);
                })
                .thenCompose(slices -> slices);
    }

    private <T> Optional<T> ask(int group, Function<ActorRef<T>, EntityCommand<?>> command) {
        return await(node.ask(GroupLayout.nameOf(key, group), command, TIMEOUT));
    }

    private <T> Optional<T> await(CompletionStage<T> reply) {
        return platform.join(reply.handle((value, _) -> Optional.ofNullable(value)));
    }
}
