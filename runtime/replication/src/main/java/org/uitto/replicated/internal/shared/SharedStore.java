package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.setup.Setup;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.kryo.internal.release.VersionDifferences;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.shared.Catalog.Row;

/**
 * Combines the stores of the parts of a shared log. What runs for each commit costs only as much as the parts that were
 * used.
 */
final class SharedStore implements StateStore<SharedState> {
    private final PartRunners runners;
    private final PartHost host;
    private final boolean mayUseDisk;

    /** The parts whose uncommitted states may have something to trim. */
    private final Set<PartRunner> untrimmed = new LinkedHashSet<>();

    /** The parts whose versions may have changed. */
    private final Set<PartRunner> unchecked = new LinkedHashSet<>();

    private final Map<String, Versions> versionsByPart = new HashMap<>();
    private final VersionDifferences noDifferences = new VersionDifferences();
    private @Nullable Versions versions;

    /** The snapshot that is restored next. The replica may discard its state first, which restores the empty one. */
    private @Nullable Saved opened;

    private boolean hasFiles;
    private boolean isRolledOut;

    SharedStore(PartRunners runners, PartHost host, Setup setup) {
        this.runners = runners;
        this.host = host;
        this.mayUseDisk = setup.stores().isAnyOnDisk();
    }

    /** A node that keeps all entities on the heap may still have to carry the files of a suspended part. */
    @Override
    public boolean usesDisk() {
        return mayUseDisk || hasFiles;
    }

    /** Opens nothing yet: each part opens its files when it is resumed. */
    @Override
    public CompletionStage<SharedState> open(Saved snapshot) {
        opened = snapshot;
        return CompletableFuture.completedFuture((SharedState) snapshot.value());
    }

    /** Forgets the parts, because {@code state} replaces theirs. */
    void restore(SharedState state) {
        Saved snapshot = Saved.of(state);
        if (opened != null && opened.value().equals(state)) {
            snapshot = opened;
            opened = null;
        }
        hasFiles = !snapshot.files().isEmpty();
        runners.reset();
        runners.snapshots.restore(state, snapshot);
        runners.builtViews.clear();
        untrimmed.clear();
        unchecked.clear();
        versionsByPart.clear();
        versions = null;
    }

    /** Precedes the opening of a part's store, so that it rewrites its first records before it takes a snapshot. */
    void onStarting(PartRunner runner) {
        if (isRolledOut) {
            runner.store.onRolledOut();
        }
    }

    /** Called when a part has started to run, or has failed to. */
    void onStarted() {
        versions = null;
    }

    @Override
    public boolean isOpening() {
        return runners.isOpening();
    }

    @Override
    public void discard(Object value) {
        // An opened state has no running part.
    }

    @Override
    public SharedState onCommitted(SharedState state) {
        return runners.onCommitted(state, runner -> {
            untrimmed.add(runner);
            unchecked.add(runner);
        });
    }

    @Override
    public SharedState trim(SharedState state) {
        SharedState trimmed = state;
        for (PartRunner runner : untrimmed) {
            // A new leader's state is outdated until the entries of earlier terms are applied.
            Object own = state.catalog.find(runner.row.name()) == null ? null : state.stateOf(runner.row);
            if (own != null) {
                trimmed = trimmed.withSame(runner.row, runner.store.trim(own));
            }
        }
        untrimmed.clear();
        return trimmed;
    }

    /** Selects the commands or events of the parts that have to load something for them. */
    private Map<PartRunner, List<Object>> unloaded(SharedState state, List<?> commandsOrEvents) {
        Map<PartRunner, List<Object>> byPart = new LinkedHashMap<>();
        for (Object each : commandsOrEvents) {
            if (each instanceof InPart inPart) {
                addIfOnDisk(inPart, byPart);
            } else if (each instanceof Transact request) {
                TransactionKeys.stepsToLoad(request, runners).forEach(step -> addIfOnDisk(step, byPart));
            }
        }
        byPart.entrySet()
                .removeIf(part -> part.getKey().store.isLoaded(part.getKey().stateIn(state), part.getValue()));
        return byPart;
    }

    private void addIfOnDisk(InPart value, Map<PartRunner, List<Object>> byPart) {
        PartRunner runner = runners.running(value.part());
        if (runner != null && runner.store.usesDisk()) {
            byPart.computeIfAbsent(runner, _ -> new ArrayList<>()).add(runners.decoded(value));
        }
        if (runner != null && runner.check != null) {
            runner.check.forEachRead(value.value(), (part, read) -> addIfOnDisk(new InPart(part, read), byPart));
        }
    }

    @Override
    public boolean isLoaded(SharedState state, List<?> commandsOrEvents) {
        return !mayUseDisk || unloaded(state, commandsOrEvents).isEmpty();
    }

    @Override
    public void load(SharedState state, List<?> commandsOrEvents, Runnable then) {
        Map<PartRunner, List<Object>> missing = unloaded(state, commandsOrEvents);
        if (missing.isEmpty()) {
            runners.executorOf("").execute(then);
        }
        AtomicInteger left = new AtomicInteger(missing.size());
        missing.forEach((runner, own) -> runner.store.load(runner.stateIn(state), own, () -> {
            if (left.decrementAndGet() == 0) {
                then.run();
            }
        }));
    }

    @Override
    public void loadNow(SharedState state, List<?> commands) {
        unloaded(state, commands).forEach((runner, own) -> runner.store.loadNow(runner.stateIn(state), own));
    }

    /** The differences go to the replica directly, with their parts. */
    @Override
    public Versions versions() {
        if (!unchecked.isEmpty()) {
            List<PartRunner> due = List.copyOf(unchecked);
            unchecked.clear();
            for (PartRunner runner : due) {
                Versions own = runner.store.versions();
                own.differences().drainTo(host.stateListener());
                if (!own.equals(versionsByPart.put(runner.row.name(), own))) {
                    versions = null;
                }
            }
        }
        if (versions == null) {
            versions = combinedVersions();
        }
        return versions;
    }

    private Versions combinedVersions() {
        Collection<Versions> all = versionsByPart.values();
        List<String> failures = List.copyOf(runners.failures().values());
        return new Versions(
                noDifferences,
                all.stream().anyMatch(Versions::isRewriting),
                all.stream().flatMap(own -> own.onDisk().stream()).collect(Collectors.toSet()),
                all.stream().anyMatch(Versions::isPostponed),
                all.stream().anyMatch(Versions::isChecking),
                all.stream()
                        .map(Versions::unreadable)
                        .reduce(new UnreadableValues(failures.size(), failures), UnreadableValues::plus));
    }

    @Override
    public void onRolledOut() {
        isRolledOut = true;
        for (Row row : runners.committed().catalog.rows()) {
            PartRunner runner = runners.find(row.name());
            if (runner != null) {
                runner.store.onRolledOut();
                runners.touch(row.name());
            }
        }
    }

    @Override
    public List<ViewStatus> views() {
        List<ViewStatus> all = new ArrayList<>();
        runners.forEach(runners.committed(), (runner, _) -> all.addAll(runner.store.views()));
        return all;
    }

    @Override
    public byte[] checksumsOfViews(SharedState state) {
        Map<String, byte[]> byPart = new HashMap<>();
        runners.forEach(state, (runner, own) -> byPart.put(runner.row.name(), runner.store.checksumsOfViews(own)));
        return BytesByPart.join(byPart);
    }

    @Override
    public List<Runnable> checksOfViews() {
        List<Runnable> all = new ArrayList<>();
        runners.forEach(runners.committed(), (runner, _) -> all.addAll(runner.store.checksOfViews()));
        return all;
    }

    @Override
    public void compareViews(byte[] own, byte[] other, String source) {
        Map<String, byte[]> ofOther = BytesByPart.split(other);
        BytesByPart.split(own).forEach((part, checksums) -> {
            PartRunner runner = runners.running(part);
            if (runner != null && ofOther.containsKey(part)) {
                runner.store.compareViews(checksums, ofOther.get(part), source);
            }
        });
    }

    @Override
    public void forgetViewDifferences(String source) {
        runners.forEach(runners.committed(), (runner, _) -> runner.store.forgetViewDifferences(source));
    }

    @Override
    public byte[] builtViews() {
        Map<String, byte[]> byPart = new HashMap<>(runners.builtViews);
        runners.all().forEach(runner -> byPart.computeIfAbsent(runner.row.name(), _ -> runner.store.builtViews()));
        return BytesByPart.join(byPart);
    }

    @Override
    public void restoreBuiltViews(byte[] views) {
        runners.builtViews.putAll(BytesByPart.split(views));
    }

    @Override
    public CompletionStage<?> purge(SharedState state, long index) {
        runners.snapshots.keepErasedFrom(index + 1);
        return onEachDisk(state, (runner, own) -> runner.store.purge(own, index).thenApply(_ -> true));
    }

    @Override
    public CompletionStage<Saved> save(SharedState state, String folder) {
        versions(); // Reveals the parts that have skipped data.
        return runners.snapshots.save(
                state,
                folder,
                running -> onEachDisk(
                        running,
                        (runner, own) -> runner.store.save(own, PartFiles.savingFolderOf(runner.row, folder))));
    }

    @Override
    public CompletionStage<Sample<SharedState>> sample(SharedState state, int number) {
        return onEachDisk(state, (runner, own) -> runner.store.sample(own, number))
                .thenApply(samples -> new Sample<>(
                        state.withAll(samples, Sample::state),
                        samples.values().stream().allMatch(Sample::isComplete)));
    }

    private <T> CompletionStage<Map<Row, T>> onEachDisk(
            SharedState state, BiFunction<PartRunner, Object, CompletionStage<T>> task) {
        List<CompletionStage<Map.Entry<Row, T>>> results = new ArrayList<>();
        runners.forEach(state, (runner, own) -> {
            if (runner.store.usesDisk()) {
                results.add(task.apply(runner, own).thenApply(result -> Map.entry(runner.row, result)));
            }
        });
        return StageResults.all(results).thenApply(all -> {
            Map<Row, T> byPart = new LinkedHashMap<>();
            all.forEach(part -> byPart.put(part.getKey(), part.getValue()));
            return byPart;
        });
    }
}
