package org.uitto.entity.internal.unique;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.ReplicaScheduler;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Unique;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.PageQuery;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.idempotency.KeyTask;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.store.internal.rows.Row;

/**
 * Adds and removes constraints, for one term of a leader. A <em>pass</em> makes the rows of all entities agree with the functions, with one page in
 * flight. It builds a new index, deletes a removed one, and verifies the others. Not thread-safe.
 */
final class Indexer {
    private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);
    private static final int PAGE_SIZE = 200;

    /** Up to this many entities are indexed so quickly that commands wait, and none is rejected. */
    static final int MAX_AWAITED_ENTITIES = 10_000;

    /** For this time after an election with an unconfirmed index, a command that takes a key waits for the pass. Later ones are rejected. */
    private static final long MAX_WAIT_MILLIS = 3_000;

    private static final int MAX_WARNINGS = 5;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** No encoded id has this byte. */
    private static final byte[] AFTER_ALL_IDS = {-1};

    /** Whether a pass of this replica has covered all entities. Even in one release, a setting or a replay may change keys. */
    boolean isVerified;

    private final Declarations declarations;
    private final UniqueKeys.States states;
    private final Mailboxes<Object> mailboxes;
    private final List<String> held = new ArrayList<>();

    /** The entities whose next command takes a key. */
    private final Set<String> claimants = new HashSet<>();

    private boolean awaitsCheck;

    /** The result of the {@link IndexCheck}, as the release that the constraints must get; null once they have it. */
    private @Nullable Long checkedRelease;

    private final long electedMillis;
    private boolean isRunning;
    private boolean coversAll;

    /** Whether a pass has checked all entities or, of a large type, its first page. Until then, an unverified index may be that of another function. */
    private boolean hasSample;

    private long maxEntryBytes;
    private int warningCount;

    Indexer(Declarations declarations, UniqueKeys.States states, Mailboxes<Object> mailboxes, boolean isVerified) {
        this.declarations = declarations;
        this.states = states;
        this.mailboxes = mailboxes;
        this.isVerified = isVerified;
        this.awaitsCheck = declarations.isChecked();
        this.electedMillis = declarations.context.clock().getAsLong();
    }

    void onChecked(IndexCheck.Result result) {
        awaitsCheck = false;
        checkedRelease = result == IndexCheck.Result.EQUAL ? declarations.release : Constraint.NO_RELEASE;
        isRunning = true;
        mailboxes.execute(() -> submit(List.of(), this::start));
    }

    void startIfDue(EntityTable table) {
        if (!awaitsCheck && !isRunning && isDue(table)) {
            isRunning = true;
            submit(List.of(), this::start);
        }
    }

    private boolean isDue(EntityTable table) {
        return isPlanPending(table)
                || declarations.storedIn(table).stream().anyMatch(each -> needsPass(each) && !declarations.lacks(each));
    }

    private boolean needsPass(Constraint constraint) {
        boolean mayRead = !coversAll && constraint.count(IndexedKey.Kind.UNREADABLE) > 0;
        return !constraint.isFinished()
                || declarations.isUnconfirmed(constraint)
                || (constraint.hasKeys() && (!isVerified || mayRead));
    }

    private List<Constraint> plan(EntityTable table) {
        List<Constraint> planned = declarations.plan(table);
        if (checkedRelease != null) {
            long release = checkedRelease;
            planned.replaceAll(each -> declarations.enforces(each) ? each.withRelease(release) : each);
        }
        return planned;
    }

    private boolean isPlanPending(EntityTable table) {
        return !plan(table).equals(declarations.storedIn(table));
    }

    /** Makes the refused command wait instead, if the index only has to be confirmed. */
    void onKeyRefused(String id) {
        if (mayClaimantsWait()) {
            claimants.add(id);
        }
    }

    private boolean mayClaimantsWait() {
        return Math.abs(declarations.context.clock().getAsLong() - electedMillis) < MAX_WAIT_MILLIS;
    }

    <Command> @Nullable EntityCommand<Command> prerequisite(EntityTable table, String id, boolean isFromStash) {
        if (!mustWait(table, id, isFromStash)) {
            return null;
        }
        return new UniqueCommand.Task<>(id, List.of(), current -> {
            if (mustWait(current, id, isFromStash)) {
                mailboxes.hold(id);
                held.add(id);
                startIfDue(current);
            }
            return Decision.none(current);
        });
    }

    /** A stashed command was accepted earlier, and a rejection would drop it. No task runs during a dispute. */
    private boolean mustWait(EntityTable table, String id, boolean isFromStash) {
        boolean waits = awaitsCheck || isPlanPending(table);
        for (Constraint each : declarations.storedIn(table)) {
            waits |= declarations.lacks(each)
                    ? isFromStash
                    : each.isBuilding()
                            ? isFromStash || table.count() <= MAX_AWAITED_ENTITIES
                            : each.hasKeys() && !isVerified && !hasSample;
            waits |= declarations.isUnconfirmed(each)
                    && (isFromStash || table.count() <= MAX_AWAITED_ENTITIES || claimants.contains(id));
        }
        return waits && !declarations.context.isDisputed().getAsBoolean();
    }

    private void releaseHeld() {
        held.forEach(mailboxes::release);
        held.clear();
    }

    /** Starts a pass, or ends if none is due. */
    private Decision<EntityEvent, EntityTable> start(EntityTable table) {
        releaseHeld();
        IndexUpdate update = new IndexUpdate(table.rows(), declarations.storedIn(table));
        if (update.constraints.stream().noneMatch(declarations::enforces)) {
            checkedRelease = null;
        }
        if (isPlanPending(table)) {
            isVerified |= table.count() == 0 && update.constraints.isEmpty();
            update.constraints.clear();
            update.constraints.addAll(plan(table));
            logChange(table, update);
            return commit(table, update, () -> submit(List.of(), this::start)).withGrowth(() -> -1);
        }
        checkedRelease = null;
        isRunning = isDue(table);
        if (isRunning) {
            boolean verifies = update.constraints.stream()
                    .anyMatch(each ->
                            declarations.isUnconfirmed(each) || (!isVerified && each.hasKeys() && each.isFinished()));
            int first = verifies
                    ? 0
                    : update.constraints.stream()
                            .filter(each -> !each.isFinished() && !declarations.lacks(each))
                            .mapToInt(Constraint::nextSlice)
                            .min()
                            .orElse(0);
            coversAll = first == 0;
            maxEntryBytes = KeyTask.maxChangeBytes(declarations.context);
            listEntities(first, Optional.empty());
        }
        return Decision.none(table);
    }

    private void logChange(EntityTable table, IndexUpdate update) {
        List<String> names = namesOf(update.constraints);
        if (!names.equals(namesOf(declarations.storedIn(table)))) {
            LOG.info("The unique constraints of {} are now {}", declarations.type.name(), names);
        }
    }

    private static List<String> namesOf(List<Constraint> constraints) {
        return constraints.stream()
                .filter(Constraint::isActive)
                .map(each -> each.name() + " (version " + each.version() + ")")
                .toList();
    }

    private void listEntities(int slice, Optional<String> after) {
        PageQuery query = new PageQuery(slice, EntityTypeKey.SLICES, after, PAGE_SIZE);
        submit(List.of(query), table -> {
            EntityPage page = table.page(query);
            submit(readsOf(page.entityIds()), current -> indexPage(current, page));
            return Decision.none(table);
        });
    }

    private Decision<EntityEvent, EntityTable> indexPage(EntityTable table, EntityPage page) {
        if (isPlanPending(table)) {
            return start(table);
        }
        IndexUpdate update = new IndexUpdate(table.rows(), declarations.storedIn(table));
        boolean grows = table.count() > MAX_AWAITED_ENTITIES
                && update.constraints.stream().anyMatch(Constraint::isBuilding);
        Optional<String> last = index(table, update, page.entityIds()).or(page::next);
        int slice = last.map(declarations.type::sliceOf).orElse(EntityTypeKey.SLICES);
        // A removal is finished only after the rows without an entity.
        update.constraints.replaceAll(each -> declarations.lacks(each)
                ? each
                : each.withProgress(each.isActive(), Math.max(each.nextSlice(), each.isActive() ? slice : slice - 1)));
        if (last.isEmpty() && coversAll) {
            update.constraints.replaceAll(
                    each -> declarations.isUnconfirmed(each) ? each.withRelease(declarations.release) : each);
        }
        if (!claimants.isEmpty() && (last.isEmpty() || !mayClaimantsWait())) {
            claimants.clear();
            releaseHeld();
        }
        if (!hasSample && (last.isEmpty() || table.count() > MAX_AWAITED_ENTITIES)) {
            hasSample = true;
            releaseHeld();
        }
        Runnable next = last.isPresent() ? () -> listEntities(slice, last) : () -> listRows(new byte[0]);
        return commit(table, update, next).withGrowth(() -> grows ? 1 : -1);
    }

    /** Finds the rows of entities that no longer exist, because a changed event handler has deleted them during a replay. */
    private void listRows(byte[] from) {
        releaseHeld();
        submit(List.of(), table -> {
            table.rows()
                    .scan(UniqueRows.KEYS, 0, 1, from, AFTER_ALL_IDS, PAGE_SIZE)
                    .whenComplete((rows, failure) -> mailboxes.execute(() -> {
                        if (failure == null) {
                            onRows(rows);
                        } else {
                            retry(failure.toString());
                        }
                    }));
            return Decision.none(table);
        });
    }

    private void onRows(List<Row> rows) {
        List<String> ids =
                rows.stream().map(row -> UniqueRows.idOf(row.key().bytes())).toList();
        submit(ids, table -> {
            if (isPlanPending(table)) {
                return start(table);
            }
            IndexUpdate update = new IndexUpdate(table.rows(), declarations.storedIn(table));
            if (ids.isEmpty()) {
                isVerified |= coversAll;
                update.constraints.replaceAll(
                        each -> each.isActive() ? each : each.withProgress(false, EntityTypeKey.SLICES));
                if (update.constraints.stream().anyMatch(each -> each.count(IndexedKey.Kind.KEY) > 0)) {
                    warn("Some entities have duplicate keys; " + declarations.listedBy());
                }
                return commit(table, update, () -> submit(List.of(), this::start));
            }
            List<String> absent =
                    ids.stream().filter(id -> recordOf(table, id) == null).toList();
            String last = index(table, update, absent).orElse(ids.getLast());
            return commit(
                    table, update, () -> listRows(UniqueRows.keysOf(last).next().bytes()));
        });
    }

    /** Returns the last entity that fits into the entry, unless all do. */
    private Optional<String> index(EntityTable table, IndexUpdate update, List<String> ids) {
        for (String id : ids) {
            index(update, id, recordOf(table, id));
            if (update.lengthBytes() > maxEntryBytes) {
                return Optional.of(id);
            }
        }
        return Optional.empty();
    }

    private void index(IndexUpdate update, String id, @Nullable EntityRecord record) {
        KeyFunctions functions = new KeyFunctions(states, id, record);
        @Nullable IndexedKey[] stored = update.keysOf(id);
        @Nullable IndexedKey[] keys = new IndexedKey[stored.length];
        for (int number = 0; number < keys.length; number++) {
            Constraint constraint = update.constraints.get(number);
            Unique<?> declared = declarations.find(constraint.name(), constraint.version());
            if (!constraint.isActive()) {
                continue;
            }
            IndexedKey old = stored[number];
            IndexedKey key = declared == null ? old : functions.keyIn(declared);
            keys[number] = constraint.keyToStore(old, key);
            if (IndexedKey.isUnknown(key) && declared != null) {
                warn("Cannot compute the key of entity \"" + id + "\" in " + declared + ": " + functions.error);
            } else if (constraint.isKnown(old) && !Objects.equals(old, key)) {
                // Further keys may be wrong, so the rest of the pass counts as a build.
                update.constraints.set(number, record == null ? constraint : constraint.withProgress(true, 0));
                warn(
                        "The key of entity \"" + id + "\" in " + declared
                                + " has changed without a command, and is corrected. Raise the version whenever a release changes keys");
            }
        }
        for (int number = 0; number < keys.length; number++) {
            if (!Objects.equals(stored[number], keys[number])) {
                update.constraints.set(number, update.constraints.get(number).revised());
            }
        }
        update.replace(id, stored, keys);
    }

    private @Nullable EntityRecord recordOf(EntityTable table, String id) {
        return table.find(declarations.type.sliceOf(id), id);
    }

    static List<?> readsOf(List<String> ids) {
        return Stream.concat(ids.stream(), ids.stream().map(UniqueRows::keysOf)).toList();
    }

    private void submit(List<?> reads, Function<EntityTable, Decision<EntityEvent, EntityTable>> action) {
        mailboxes.add(new UniqueCommand.Task<>("", reads, action));
    }

    private static Decision<EntityEvent, EntityTable> commit(EntityTable table, IndexUpdate update, Runnable next) {
        return update.appendTo(Decision.of(table, List.of(new Step.Callback(next, false))));
    }

    /** Continues later from the replicated progress. */
    void retry(String reason) {
        warn("Indexing is delayed: " + reason);
        ActorSystem<?> system = declarations.context.system();
        ReplicaScheduler.scheduleOnce(
                system, RETRY_DELAY, () -> mailboxes.execute(() -> submit(List.of(), this::start)));
    }

    private void warn(String text) {
        if (warningCount < MAX_WARNINGS) {
            warningCount++;
            LOG.warn("Unique constraints of {}: {}", declarations.type.name(), text);
        }
    }
}
