package org.uitto.replicated.internal.memory;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CheckMemory;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.store.internal.StoreSettings;

/**
 * The memory limit as one replica sees it. Every member must apply what the leader commits, so the limit of a group is reached
 * when that of any member is. A follower therefore reports its own to the leader. A nearly full disk of the disk store counts
 * as a reached limit. Not thread-safe.
 */
public final class GroupMemoryLimit {
    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(5);

    /** Outlasts the restart of a follower, which could not catch up if the state had grown in the meantime. */
    private static final Duration REPORT_LIFETIME = Duration.ofSeconds(60);

    private static final int MAX_CAUSES = 100;

    private record Received(MemoryReport report, long atNanos) {}

    private final NodeId self;
    private final HeapMonitor heap;
    private final TimerScheduler<ReplicaInput> scheduler;
    private final Supplier<Optional<String>> leaderContact;
    private final BiConsumer<String, ReplicaInput> network;
    private final LongSupplier nanoTime;
    private final Runnable listener;

    /** The other members that have reached their limits, by name. */
    private final Map<String, Received> reports = new TreeMap<>();

    private boolean hasReported;

    /**
     * @param leaderContact supplies the address of the leader; empty unless this node is a member that follows one
     * @param network sends a message to the replica at an address
     */
    public GroupMemoryLimit(
            NodeId self,
            ActorContext<ReplicaInput> context,
            TimerScheduler<ReplicaInput> scheduler,
            Supplier<Optional<String>> leaderContact,
            BiConsumer<String, ReplicaInput> network) {
        this.self = self;
        this.heap = HeapMonitor.get(context.getSystem());

        this.scheduler = scheduler;
        this.leaderContact = leaderContact;
        this.network = network;
        this.nanoTime = Platform.of(context.getSystem())::nanoTime;
        ActorRef<ReplicaInput> replica = context.getSelf();
        this.listener = () -> replica.tell(new CheckMemory());
    }

    /** Subscribes the replica to {@link CheckMemory}, until {@link #stop}. */
    public void start() {
        heap.subscribe(listener);
        if (isReached()) {
            listener.run();
        }
    }

    public void stop() {
        heap.unsubscribe(listener);
    }

    /** Returns whether any member is known to have reached its limit. */
    public boolean isReached() {
        return heap.isFull() || heap.diskShortage().isPresent() || !reports.isEmpty();
    }

    /** Returns whether the disk store of any member is known to be nearly full. */
    public boolean isAnyDiskNearlyFull() {
        return heap.diskShortage().isPresent()
                || reports.values().stream()
                        .anyMatch(received -> received.report().isDisk());
    }

    private boolean isCritical() {
        return heap.isCritical()
                || reports.values().stream()
                        .anyMatch(received -> received.report().isCritical());
    }

    /** Returns whether the space between the limit and the end of the heap is left. A nearly full disk has no such reserve. */
    public boolean hasReserve() {
        return !isCritical() && !isAnyDiskNearlyFull();
    }

    /** Returns whether this node itself has reached its limit. */
    public boolean isReachedHere() {
        return heap.isFull();
    }

    /** Returns which member has reached its limit, in words; empty if none is known to have. */
    public Optional<String> reached() {
        return firstReached().map(GroupMemoryLimit::describe);
    }

    private Optional<MemoryReport> firstReached() {
        return Optional.of(ownReport())
                .filter(own -> own.limit().isPresent())
                .or(() -> reports.values().stream().findFirst().map(Received::report));
    }

    private MemoryReport ownReport() {
        Optional<String> memory = heap.reachedLimit();
        Optional<String> disk = heap.diskShortage().filter(_ -> memory.isEmpty());
        return new MemoryReport(self.value(), memory.or(() -> disk), heap.isCritical(), disk.isPresent());
    }

    private static String describe(MemoryReport report) {
        return "node " + report.node() + " has reached "
                + (report.isDisk() ? StoreSettings.MIN_FREE_SPACE : HeapMonitor.SETTING) + " ("
                + report.limit().orElseThrow() + ")";
    }

    /** Returns why the leader must reject a command that changes the state's size with this {@code sign}; empty if it need not. */
    public Optional<Rejection> rejection(int sign) {
        Optional<MemoryReport> reached = firstReached();
        // Even a write that keeps the size needs memory: for the log, and for the old version while a snapshot holds
        // it.
        if (reached.isEmpty() || sign < 0 || (sign == 0 && !isCritical())) {
            return Optional.empty();
        }
        heap.countRejection();
        boolean isDisk = reached.get().isDisk();
        String remedy = isDisk
                ? "Enlarge the disk or delete data; see UittoStoreDiskFull"
                : "Delete data, raise -Xmx, or store entities on disk (uitto.entities.store = disk); see UittoMemoryLimit";
        return Optional.of(new Rejection(
                ErrorCode.MEMORY_LIMIT,
                (isDisk ? "Disk nearly full: " : "Memory limit reached: ") + describe(reached.get())
                        + ", and this command would " + (sign > 0 ? "grow" : "not shrink")
                        + " the state. Nothing was persisted. Reads and deletions still work. " + remedy
                        + " in docs/operate/runbook.md."));
    }

    /** Reports this node's limit to the leader, and expires the reports of others. Repeats while there is either. */
    public void check() {
        MemoryReport own = ownReport();
        if (own.limit().isPresent() || hasReported) {
            hasReported = own.limit().isPresent();
            leaderContact.get().ifPresent(leader -> network.accept(leader, own));
        }
        reports.values().removeIf(report -> nanoTime.getAsLong() - report.atNanos() > REPORT_LIFETIME.toNanos());
        if (isReached()) {
            scheduler.startSingleTimer(new CheckMemory(), RESEND_INTERVAL);
        }
    }

    /** Records a follower's {@link MemoryReport}. */
    public void onReport(MemoryReport report) {
        report.limit()
                .ifPresentOrElse(
                        _ -> reports.put(report.node(), new Received(report, nanoTime.getAsLong())),
                        () -> reports.remove(report.node()));
        if (!scheduler.isTimerActive(new CheckMemory())) {
            check();
        }
    }

    /** Called when another node leads, or none does. */
    public void onLeaderChanged() {
        reports.clear(); // Their senders would revoke them at the new leader only.
        check();
    }

    /** Records that the state has changed or the log was compacted, which may have released memory. */
    public void onDataChanged() {
        heap.onDataChanged();
    }

    /**
     * Checks that the heap can take more stored data.
     *
     * @throws OutOfMemoryError if it cannot
     */
    public void requireRoom() {
        heap.requireRoom();
    }

    /** Returns whether {@code failure} is, or was caused by, an {@link OutOfMemoryError}. */
    public static boolean isOutOfMemory(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < MAX_CAUSES && cause != null && !(cause instanceof OutOfMemoryError); i++) {
            cause = cause.getCause();
        }
        return cause instanceof OutOfMemoryError;
    }
}
