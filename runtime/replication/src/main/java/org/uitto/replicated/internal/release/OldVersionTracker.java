package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.uitto.history.EventPage;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.log.LogPosition;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.OldVersions.Use;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.events.EventVersions;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.machine.UnreadableValues;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.LogStatus;

/**
 * Finds the old versions of the application's classes in all places where a replica stores them, for its status. It
 * also starts the snapshots that make migrated states durable, once all members run the release. Not thread-safe.
 */
final class OldVersionTracker implements VersionObserver {

    private static final Duration STEP_PAUSE = Duration.ofMillis(20);
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(10);

    /** After a check of stored values, the next waits this long for each pause that it has made. */
    private static final long REST_MILLIS_PER_STEP = 500;

    /** The budget delays a check only within these limits, because an operator relies on a recent result. */
    private static final long MIN_BUDGET_PAUSE_MILLIS = 2_000;

    private static final long MAX_BUDGET_PAUSE_MILLIS = 60_000;

    private final ReleaseChecks<?> checks;
    private final ActorContext<ReplicaInput> context;
    private final AppliedState<?> applied;
    private final SnapshotControl snapshots;
    private final EventVersions events;
    private final ClassVersions classes;
    private final CheckBudget.Account account;

    /** For each class, the lowest index of a snapshot that has no old state of it. */
    private final Map<String, Long> replacedAtIndex = new HashMap<>();

    private @Nullable StoredValueCheck running;
    private @Nullable StoredValueCheck finished;
    private long restoredIndex;
    private long lastOldStateIndex;
    private long restMillis;
    private boolean isResting;
    private boolean isReadingEvents;
    private boolean hasStartedSnapshot;
    private boolean wasRewriting;
    private boolean hasNewerData;
    private boolean hasAppliedOtherEvents;
    private boolean isCheckingCommands;
    private UnreadableValues unreadableCommands = UnreadableValues.NONE;

    /** The {@link ClassVersions#count} at the last snapshot that was started here. */
    private int recordedCount;

    /** The applied term at that snapshot. The log may continue with old states until a later term, whose leader runs this release. */
    private long snapshotTerm;

    /** The inputs of the last search for removed fields. */
    private List<Object> searched = List.of();

    private boolean namesOtherRemovals;
    private List<String> skippedMigrations = List.of();

    /** Whether no snapshot is started, because it would prevent the rollback of a release that cannot read all data. */
    private boolean keepsRemovedValues;

    OldVersionTracker(ReleaseChecks<?> checks) {
        this.checks = checks;
        this.context = checks.setup.actor();
        this.applied = checks.applied;
        this.snapshots = checks.setup.snapshots();
        this.account = checks.setup.budget().newAccount();
        this.classes = KryoCodec.get(context.getSystem()).versions();
        this.events = new EventVersions(applied.codec(), applied.entities());
    }

    @Override
    public void onOtherEventVersion(String className, boolean isNewer, long index) {
        hasNewerData |= isNewer;
        hasAppliedOtherEvents = true;
        events.add(className, index);
        applied.classes().add(className);
    }

    @Override
    public void onOtherStateVersion(String className, boolean isNewer) {
        hasNewerData |= isNewer; // A snapshot of this node might lack data.
        applied.classes().add(className);

        lastOldStateIndex = applied.index();
        replacedAtIndex.put(className, Math.max(applied.index(), Math.max(restoredIndex, snapshots.latestIndex()) + 1));
    }

    @Override
    public void onRestoring(long index) {
        checks.rollout.onRestoring();
        events.checkUpTo(index);
        restoredIndex = index;
        hasStartedSnapshot = false;
        hasNewerData = false;
        hasAppliedOtherEvents = false;
        running = null;
        finished = null;
    }

    /** Repeats the check of the stored values and the conversion, because a part of a shared log has started. */
    void checkAgain() {
        hasStartedSnapshot = false; // An earlier snapshot has only carried the bytes of that part.
        running = null;
        finished = null;
    }

    /** Continues after entries were applied, or a task of the replica has ended. */
    void proceed() {
        if (finished == null && running == null && !applied.isReplaying()) {
            startCheck(); // The next snapshot must name the versions that have read old values.
        }
        StateStore.Versions stored = applied.storeVersions();
        boolean hasOldStates = !replacedAtIndex.isEmpty() || !stored.onDisk().isEmpty();
        boolean hasOldData = hasOldStates
                || ((classes.facts().hasOlderData() || (classes.removals().hasAccepted() && restoredIndex > 0))
                        && !applied.isReplaying())
                || (!events.classNames().isEmpty() && !applied.isReplaying())
                || (finished != null && !finished.found.isEmpty());
        boolean hasUnreadable = stored.unreadable().count() + unreadableCommands.count() > 0;
        searchRemovedFields(hasUnreadable);
        if (hasOldData
                || hasAppliedOtherEvents
                || applied.origin() != 0
                || namesOtherRemovals
                || hasUnreadable
                || applied.skipped().isStateless()
                || mayOpenStoreLater()) {
            checks.rollout.start();
        }
        boolean mayConvert = checks.rollout.isComplete() && !stored.isPostponed() && !keepsRemovedValues;
        if (mayConvert) {
            startSnapshotIfDue(hasOldData, stored.isRewriting());
        }
        snapshots.setPostponed(
                !mayConvert && (hasOldStates || hasAppliedOtherEvents) && !checks.host.isMemoryLimitReached());
    }

    /** A part of a shared log may start at any time and serves at once, so the rollout must be known by then. */
    private boolean mayOpenStoreLater() {
        StateStore<?> store = checks.machine.store();
        return checks.machine.parts() != null && store != null && store.usesDisk();
    }

    /**
     * A snapshot must name them when the rollout is complete. Otherwise a rollback would read their defaults from the
     * log.
     */
    private void searchRemovedFields(boolean hasUnreadable) {
        int nameCount = applied.classes().nameCount();
        if (nameCount == 0 && !classes.hasRemovedFields()) {
            return;
        }
        boolean isRolledOut = checks.rollout.isComplete();
        Set<String> ofEvents = Set.copyOf(events.classNames());
        List<Object> inputs = List.of(
                nameCount,
                applied.schemas().schemas(),
                isRolledOut,
                hasUnreadable,
                ofEvents,
                snapshots.latestIndex(),
                classes.size());
        if (!snapshots.isInProgress() && !inputs.equals(searched)) {
            searched = inputs;
            List<GroupClasses.Used> used = applied.classes().with(applied.storedSchemas());
            RemovedFields removed = applied.removedFields();
            namesOtherRemovals =
                    removed.update(used, name -> isRolledOut && (hasUnreadable || ofEvents.contains(name)));
            keepsRemovedValues = hasUnreadable && removed.hasUnnamed(used);
            skippedMigrations = !isRolledOut && classes.removals().isEnforced() && removed.hasUnnamed(used)
                    ? applied.classes().skippedMigrations(applied.storedSchemas())
                    : List.of();
        }
    }

    private void startSnapshotIfDue(boolean hasOldData, boolean isRewriting) {
        boolean hasFoundMigration = events.isComplete() && !isRewriting && classes.count() != recordedCount;
        boolean hasLaterOldStates = !isRewriting
                && snapshotTerm != applied.schemas().term()
                && replacedAtIndex.values().stream().anyMatch(index -> index > snapshots.latestIndex());
        if (namesOtherRemovals
                || (hasOldData && !hasNewerData && (!hasStartedSnapshot || hasFoundMigration || hasLaterOldStates))
                || (wasRewriting && !isRewriting && !replacedAtIndex.isEmpty())) {
            hasStartedSnapshot = true;
            namesOtherRemovals = false;
            recordedCount = classes.count();
            snapshotTerm = applied.schemas().term();
            snapshots.takeSoon();
        }
        wasRewriting = isRewriting;
    }

    /**
     * Describes the removals in a rollout that may hide a skipped migration. The older members can still store values
     * that these would refuse.
     */
    List<String> skippedMigrations() {
        return skippedMigrations;
    }

    /** Returns the stashed commands and messages that the latest check could not read. */
    UnreadableValues unreadableCommands() {
        return unreadableCommands;
    }

    /** Returns whether these have not been checked in this term yet. */
    boolean isCheckingCommands() {
        return isCheckingCommands;
    }

    /** Returns whether these have not been checked since the replica has loaded its state. */
    boolean isCheckingCommandsFirst() {
        return isCheckingCommands && finished == null;
    }

    /** Returns what is known, and starts the checks that are due. */
    OldVersions status(LogStatus log) {
        if (log.base().index() == 0) {
            events.checkUpTo(lastOldStateIndex);
        } else {
            events.onLogCompacted();
        }
        StateStore.Versions stored = applied.storeVersions();
        refresh();
        replacedAtIndex
                .values()
                .removeIf(
                        index -> index <= log.snapshot().map(LogPosition::index).orElse(0L));
        List<Use> found = new ArrayList<>(finished == null ? Set.of() : finished.found);
        replacedAtIndex.keySet().forEach(name -> found.add(new Use(name, Place.SNAPSHOT)));
        events.classNames().forEach(name -> found.add(new Use(name, Place.EVENTS)));
        events.classNamesOfRebuiltStates().forEach(name -> found.add(new Use(name, Place.EVENTS)));
        stored.onDisk().forEach(name -> found.add(new Use(name, Place.DISK_STORE)));
        return new OldVersions(
                isCheckedInThisTerm()
                        && events.isComplete()
                        && !stored.isRewriting()
                        && !applied.isDiscarded()
                        && applied.index() >= applied.replayEnd()
                        && applied.index() > 0
                        && !applied.skipped().isBehind()
                        && checks.failedEntityCount() == 0
                        && checks.countParts(PartStatus.State.STARTING) + checks.countParts(PartStatus.State.FAILED)
                                == 0,
                found);
    }

    /** The leader of another term may have other classes. */
    private boolean isCheckedInThisTerm() {
        return finished != null && finished.term == applied.schemas().term();
    }

    private void refresh() {
        boolean isDue = !isCheckedInThisTerm() || (finished != null && finished.index != applied.index() && !isResting);
        if (running == null && isDue) {
            startCheck();
        }
        if (!isReadingEvents && !(events.isComplete() && events.classNames().isEmpty())) {
            readEvents();
        }
    }

    private void startCheck() {
        StoredValueCheck check = new StoredValueCheck(applied, applied.codec());
        running = check;
        restMillis = 0;
        step(check);
    }

    private void step(StoredValueCheck check) {
        if (!check.equals(running)) {
            return;
        }
        boolean isFinished;
        isCheckingCommands = false;
        try {
            isFinished = check.step();
            if (check.hasCheckedCommands()) {
                unreadableCommands = check.unreadable;
            } else {
                isCheckingCommands = !isCheckedInThisTerm();
            }
        } catch (RuntimeException e) { // It stays unfinished, because a status must not stop the replica.
            context.getLog()
                    .warn(
                            "Cannot check the stored commands, messages and replies for old versions of their classes",
                            e);
            return;
        }
        if (isFinished) {
            running = null;
            finished = check;
            restMillis = Math.max(restMillis, budgetPauseMillisAfter(check));
            isResting = restMillis > 0;
            if (isResting) {
                checks.after(Duration.ofMillis(restMillis), () -> isResting = false);
            }
        } else {
            restMillis += REST_MILLIS_PER_STEP;
            checks.after(STEP_PAUSE, () -> step(check));
        }
    }

    private long budgetPauseMillisAfter(StoredValueCheck check) {
        if (account.pauseMillis() < MAX_BUDGET_PAUSE_MILLIS) {
            account.charge(check.costNanos());
        }
        long pauseMillis = account.pauseMillis();
        return pauseMillis < MIN_BUDGET_PAUSE_MILLIS ? 0 : Math.min(pauseMillis, MAX_BUDGET_PAUSE_MILLIS);
    }

    private void readEvents() {
        long index = events.nextIndex();
        isReadingEvents = true;
        ActorRef<ReplicaInput> self = context.getSelf();
        Behavior<Object> reader = Behaviors.withTimers(timers -> {
            timers.startSingleTimer("timeout", PAGE_TIMEOUT);
            return Behaviors.receiveMessage(reply -> {
                self.tell(new ReplicaInput.RunTask(() -> onPage(index, reply instanceof EventPage page ? page : null)));
                return Behaviors.stopped();
            });
        });
        self.tell(new ReplicaInput.GetEvents(
                index,
                context.spawnAnonymous(reader, DispatcherSelector.sameAsParent())
                        .narrow()));
    }

    /** Without progress, the next status request tries again. */
    private void onPage(long index, @Nullable EventPage page) {
        if (page != null) {
            events.onPage(index, page);
        }
        isReadingEvents = !events.isComplete() && events.nextIndex() > index;
        if (isReadingEvents) {
            checks.after(STEP_PAUSE, this::readEvents);
        }
    }
}
