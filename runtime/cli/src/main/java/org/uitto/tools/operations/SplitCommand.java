package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.split.SplitRequest;
import org.uitto.events.CompactOffsets;
import org.uitto.log.GroupId;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.operations.SplitPlanner.Step;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code split}: divides the slices of an entity type among more groups, or lists its groups. */
@Command(
        name = "split",
        description =
                "Splits a GROUP of entities in the middle, or a GROUP or an entity TYPE as the options specify, without downtime. This cannot be undone. Without --yes it only prints the plan. With only a TYPE, it lists the type's groups.",
        footer = {
            "%nAn interrupted command can be repeated if it names a TYPE or has --at. Otherwise it would split the group a second time. The new group has the voters of the old one. With the heap store, a split stops the group for one pass over its timers and idempotency keys."
        })
public final class SplitCommand extends ClusterCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Parameters(
            index = "0",
            paramLabel = "GROUP|TYPE",
            description = "A group such as entities-Account, or an entity type such as Account.")
    private GroupId named = new GroupId("none");

    @Option(
            names = "--into",
            paramLabel = "COUNT",
            description = "Split until there are this many groups, with ranges of slices as equal as possible.")
    private @Nullable Integer count;

    @Option(names = "--at", paramLabel = "SLICE", description = "Start the new group at this slice.")
    private @Nullable Integer slice;

    @Option(names = "--yes", description = "Execute the plan.")
    private boolean yes;

    @Option(
            names = "--wait",
            defaultValue = "600",
            paramLabel = "SECONDS",
            description = "How long to wait for each split. Default: ${DEFAULT-VALUE} s.")
    private double waitSeconds = 600;

    @Override
    public Integer call() {
        cluster.seconds("--wait", waitSeconds);
        if (count != null && slice != null) {
            throw new ParameterException(spec.commandLine(), "Specify either --into or --at.");
        }
        requireWithin("--into", count, 1, EntityTypeKey.SLICES);
        requireWithin("--at", slice, 1, EntityTypeKey.SLICES - 1);
        return cluster.withSystem(system -> {
            try {
                return run(system);
            } catch (CompletionException e) {
                return fail(null, e.getCause() == null ? e : e.getCause());
            } catch (IllegalArgumentException e) {
                return fail(null, e);
            }
        });
    }

    private void requireWithin(String option, @Nullable Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw new ParameterException(
                    spec.commandLine(), option + ": " + value + " must be from " + min + " to " + max + ".");
        }
    }

    private int run(ActorSystem<?> system) {
        ClusterView view = ClusterView.query(Raft.get(system), cluster.timeout());
        EntityTypeKey<?> key = typeIn(view);
        boolean isType = key.name().equals(named.value());
        GroupLayout layout = EntitySplitting.of(system)
                .layout(key, cluster.timeout().multipliedBy(2))
                .toCompletableFuture()
                .join();
        Optional<GroupId> log = view.sharedTypes()
                .logOf(new GroupId(layout.groups(key).getFirst().name()));
        if (log.isPresent() && (!isType || count != null || slice != null || yes)) {
            throw new IllegalArgumentException(
                    SplitRequest.refusalOfShared(key.name(), log.get().value()));
        }
        if (isType && count == null && slice == null) {
            if (yes) {
                throw new IllegalArgumentException(
                        "Specify --into or --at, or name the group to split, such as " + key.group() + ".");
            }
            return new EntityGroupTable(ClusterSharding.get(system), key, layout, view)
                    .print(spec.commandLine(), format, cluster.timeout());
        }
        List<EntityGroup> groups = layout.groups(key).stream()
                .filter(group -> isType || group.name().equals(named.value()))
                .toList();
        List<Step> steps = plan(groups);
        int total = layout.groups(key).size() + steps.size();
        new CompactOffsets(system)
                .misfit("a projection over all slices of " + key.name(), 1, total)
                .ifPresent(misfit -> printError("Warning: " + misfit));
        if (steps.isEmpty()) {
            if (layout.pending().isPresent()) {
                return fail(
                        null,
                        new TimeoutException(
                                EntityGroupTable.describe(key, layout.pending().get())));
            }
            printText("Nothing to split: the groups are as requested.");
            return ExitCode.OK;
        }
        return yes ? execute(system, key, steps) : preview(Raft.get(system), key, layout, steps);
    }

    /** Returns the entity type that is named, or that the named group belongs to. */
    private EntityTypeKey<?> typeIn(ClusterView view) {
        Optional<String> ofGroup = SliceOwners.typeOf(named.value());
        if (!view.sharedTypes().in(named).isEmpty()) {
            throw new IllegalArgumentException(
                    named
                            + " is a shared log, which cannot be split. Move a type to its own group, with \"uitto move TYPE --to own\".");
        }
        String type = view.groupsAndParts().contains(named) ? ofGroup.orElse(named.value()) : named.value();
        if (view.groupsAndParts().stream().anyMatch(known -> known.value().equals(SliceOwners.firstGroupOf(type)))) {
            return new EntityTypeKey<>(type);
        }
        GroupId missing = ofGroup.isPresent() || view.groups().contains(named)
                ? named
                : new GroupId(new EntityTypeKey<>(type).group());
        throw new IllegalArgumentException(view.notFoundMessage(missing)
                .orElse(named
                        + " is not a group of entities. Only those can be split; see docs/operate/many-groups.md."));
    }

    private List<Step> plan(List<EntityGroup> groups) {
        if (groups.isEmpty()) {
            throw new IllegalArgumentException(named + " owns no slices.");
        }
        int minSlice = groups.getFirst().minSlice();
        int maxSlice = groups.getLast().maxSlice();
        Integer at = slice;
        int parts = count == null ? 2 : count;
        if (at != null && (at < minSlice || at > maxSlice)) {
            throw new IllegalArgumentException(
                    named + " has slices " + minSlice + " to " + maxSlice + ", not slice " + at + ".");
        } else if (at != null) {
            return groups.stream()
                    .filter(group -> group.minSlice() < at && at <= group.maxSlice())
                    .map(group -> new Step(group.name(), at, group.maxSlice()))
                    .toList();
        } else if (parts < groups.size()) {
            throw new IllegalArgumentException(
                    named + " already has " + groups.size() + " groups, and groups cannot be merged.");
        } else if (parts > maxSlice - minSlice + 1) {
            throw new IllegalArgumentException(named + " cannot be split into " + parts + " groups: it has only "
                    + (minSlice == maxSlice ? "slice " + minSlice : "slices " + minSlice + " to " + maxSlice) + ".");
        }
        return SplitPlanner.into(groups, parts);
    }

    private int preview(Raft raft, EntityTypeKey<?> key, GroupLayout layout, List<Step> steps) {
        steps.stream()
                .map(Step::parent)
                .distinct()
                .forEach(parent -> raft.operations()
                        .splitChecks()
                        .membersForSplit(new EntityNode(raft).raftGroupOf(key.group()), parent)
                        .toCompletableFuture()
                        .join());
        layout.pending().ifPresent(split -> printError(EntityGroupTable.describe(key, split)));
        for (Step step : steps) {
            printJson(step, null, "preview", "");
            printText(describe(step, "a new group"));
        }
        printText("Nothing was changed. A split cannot be undone. To do this, run it again with --yes.");
        return ExitCode.OK;
    }

    private int execute(ActorSystem<?> system, EntityTypeKey<?> key, List<Step> steps) {
        String last = key.group();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            try {
                last = EntitySplitting.of(system)
                        .split(key, step.minSlice(), cluster.seconds("--wait", waitSeconds))
                        .toCompletableFuture()
                        .join()
                        .name();
            } catch (CompletionException e) {
                return fail(step, e.getCause() == null ? e : e.getCause());
            }
            printJson(step, last, "done", "");
            printText((i + 1) + " of " + steps.size() + ": " + describe(step, last) + ".");
        }
        awaitHosted(Raft.get(system), new GroupId(key.group()), new GroupId(last));

        printText("Done. Run \"balance\" to distribute the groups over the nodes.");
        return ExitCode.OK;
    }

    /** Waits briefly for the nodes outside the first group to learn of the last new group, so that {@code balance} can use them. */
    private void awaitHosted(Raft raft, GroupId first, GroupId last) {
        long startNanos = System.nanoTime();
        ClusterView view = ClusterView.query(raft, cluster.timeout());
        while (view.of(last).replicas().size() < view.of(first).replicas().size()
                && System.nanoTime() - startNanos < cluster.timeout().toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            view = ClusterView.query(raft, cluster.timeout());
        }
    }

    private static String describe(Step step, String group) {
        return step.parent() + ": slices " + step.minSlice() + " to " + step.maxSlice() + " go to " + group;
    }

    private int fail(@Nullable Step step, Throwable cause) {
        boolean isInProgress = cause instanceof TimeoutException && (step != null || yes);
        String reason = String.valueOf(cause.getMessage());
        printJson(step, null, isInProgress ? "under-way" : "refused", reason);
        printError((isInProgress ? "" : "Refused: ") + reason);
        return cause instanceof ReplicationException failure ? ExitCode.of(failure) : ExitCode.FAILED;
    }

    private void printJson(@Nullable Step step, @Nullable String group, String result, String reason) {
        Optional<Step> known = Optional.ofNullable(step);
        printJson(() -> jsonObject()
                .put("group", known.map(Step::parent).orElse(null))
                .put("result", result)
                .put("new_group", group)
                .put("min_slice", known.map(Step::minSlice).orElse(null))
                .put("max_slice", known.map(Step::maxSlice).orElse(null))
                .put("reason", reason));
    }
}
