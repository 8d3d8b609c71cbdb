package org.uitto.entity.internal.unique;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.replicated.internal.effect.Decision;

/**
 * Compares the committed index with this process's functions while it is a follower, so that it can accept keys as soon as it leads. It scans all
 * entities once, and then compares those that other leaders change. It also finds those for which a function throws, even if its constraint has no index yet.
 * It writes nothing. Belongs to the replica's thread.
 */
final class IndexCheck {
    /** The knowledge of a new leader about the stored keys. */
    enum Result {
        /** All are those of this process's functions. */
        EQUAL,
        /** Some differ, or are not compared yet. Even in one release, a setting may have changed them. */
        IN_DOUBT
    }

    private static final int PAGE_SIZE = 200;
    private static final int MAX_BATCH_SIZE = 1_000;

    /** With more, the scan starts again, which needs no memory. */
    private static final int MAX_PENDING = 100_000;

    private static final long NOT_CHECKED = -1;
    private static final PageQuery FIRST_PAGE = new PageQuery(0, EntityTypeKey.SLICES, Optional.empty(), PAGE_SIZE);

    private final Declarations declarations;
    private final UniqueKeys.States states;
    private final EntityStore store;
    private final FunctionFailures failures = new FunctionFailures();

    /** All entities before {@link #nextPage} have the stored keys, except perhaps these. */
    private final Set<String> pending = new LinkedHashSet<>();

    /** Null after the scan. */
    private @Nullable PageQuery nextPage = FIRST_PAGE;

    /** The revision of each constraint when the scan started; empty if there is nothing to compare. */
    private List<Long> revisions = List.of();

    /** Null while the state is being changed. */
    private @Nullable EntityTable committed;

    private @Nullable Consumer<Result> onResult;
    private boolean hasStarted;
    private boolean hasDifference;

    /** Whether the last page of the scan is listed, but not examined yet. */
    private boolean isFinishingScan;

    private boolean isRunning;

    IndexCheck(Declarations declarations, UniqueKeys.States states, EntityStore store) {
        this.declarations = declarations;
        this.states = states;
        this.store = store;
    }

    /** Returns whether the scan is in progress, during which this replica would refuse keys as the leader. */
    boolean isScanning() {
        return hasStarted && (nextPage != null || isFinishingScan);
    }

    /** Describes a stored entity for which the function throws. */
    Optional<String> failureOf(Unique<?> constraint) {
        return failures.describe(constraint);
    }

    /** Takes an entity whose keys this leader has computed. */
    void onCorrected(String id) {
        failures.remove(id);
    }

    private boolean isComparing() {
        return !revisions.isEmpty() && !hasDifference;
    }

    /** Forgets the state, and all findings. */
    void reset() {
        committed = null;
        revisions = List.of();
        pending.clear();
        nextPage = FIRST_PAGE;
        hasDifference = false;
        hasStarted = false;
        isFinishingScan = false;
        failures.clear();
    }

    void onApplied(EntityEvent event) {
        committed = null;
        if (hasStarted && pending.add(event.entityId()) && pending.size() > MAX_PENDING) {
            reset();
        }
    }

    void onCommitted(EntityTable table) {
        if (!declarations.isChecked()) {
            return;
        }
        List<Long> current = revisionsIn(table);
        if (!current.equals(revisions) || (nextPage == null && failures.needsScan())) {
            reset();
            revisions = current;
        }
        hasStarted = true;
        committed = table;
        proceed();
    }

    private List<Long> revisionsIn(EntityTable table) {
        List<Long> found = new ArrayList<>();
        boolean hasAny = false;
        for (Constraint each : declarations.storedIn(table)) {
            boolean isEnforced = declarations.enforces(each);
            if (isEnforced && each.isBuilding()) {
                return List.of();
            }
            found.add(isEnforced ? each.revision() : NOT_CHECKED);
            hasAny |= isEnforced;
        }
        return hasAny ? found : List.of();
    }

    /** Passes the result to {@code listener}: after the next {@link #onCommitted}, once the last changes of the former leader are compared. */
    void onElected(Consumer<Result> listener) {
        onResult = listener;
    }

    void onLeadershipLost() {
        onResult = null;
        if (hasDifference) {
            reset(); // This leader may have corrected it.
        }
    }

    private void proceed() {
        if (onResult != null && !(isComparing() && nextPage == null && !pending.isEmpty())) {
            Consumer<Result> listener = onResult;
            onResult = null;
            listener.accept(isComparing() && nextPage == null ? Result.EQUAL : Result.IN_DOUBT);
        }
        if (!isRunning && (isScanning() || !pending.isEmpty())) {
            isRunning = true;
            Objects.requireNonNull(declarations.context.storage())
                    .replica()
                    .execute(() -> step(pending.stream().limit(MAX_BATCH_SIZE).toList()));
        }
    }

    /** Compares some entities, and lists the next. */
    private void step(List<String> ids) {
        EntityTable table = committed;
        if (table == null) {
            isRunning = false;
            return;
        }
        PageQuery query = ids.size() < MAX_BATCH_SIZE ? nextPage : null;
        if (table.isOnDisk()) {
            List<Object> reads = new ArrayList<>(Indexer.readsOf(ids));
            Optional.ofNullable(query).ifPresent(reads::add);
            List<?> task = List.of(new UniqueCommand.Task<>("", reads, Decision::none));
            if (!store.isLoaded(table, task)) {
                store.load(table, task, () -> step(ids));
                return;
            }
        }
        IndexUpdate index = new IndexUpdate(table.rows(), declarations.storedIn(table));
        ids.forEach(id -> examine(table, index, id));
        ids.forEach(pending::remove);
        isFinishingScan = query != null || (isFinishingScan && ids.size() == MAX_BATCH_SIZE);
        if (query != null) {
            EntityPage page = table.page(query);
            pending.addAll(page.entityIds());
            nextPage = page.next().isEmpty()
                    ? null
                    : PageQuery.of(declarations.type, table, EntityTypeKey.SLICES, page.next(), PAGE_SIZE);
        }
        isRunning = false;
        proceed();
    }

    /** Notes whether the {@link Indexer} would change a key of the entity, and whether a function throws for it. */
    private void examine(EntityTable table, IndexUpdate index, String id) {
        KeyFunctions functions = new KeyFunctions(states, id, table.find(declarations.type.sliceOf(id), id));
        @Nullable IndexedKey[] stored = index.keysOf(id);
        failures.remove(id);
        for (Unique<?> declared : declarations.all) {
            int number = Declarations.numberOf(index.constraints, declared.name(), declared.version());
            Constraint constraint = number < 0 ? Constraint.inactive(declared) : index.constraints.get(number);
            IndexedKey old = constraint.isActive() ? stored[number] : null;
            IndexedKey key = functions.keyIn(declared);
            hasDifference |=
                    isComparing() && constraint.isActive() && !Objects.equals(constraint.keyToStore(old, key), old);
            // An entity that has never had a key is no fault of this release.
            boolean isListed = IndexedKey.FUNCTION_FAILED.equals(old)
                    && !Declarations.replacesAnother(index.constraints, constraint);
            if (IndexedKey.FUNCTION_FAILED.equals(key) && !isListed) {
                failures.add(declared, id, functions.error);
            }
        }
    }
}
