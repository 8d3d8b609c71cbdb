package org.uitto.entity.internal.release;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.store.internal.WorkingCopy;

/** Runs the steps of a {@link RecordRewriter} with pauses, which leave the store and the CPU to commands. Belongs to the replica's thread. */
public final class RewriteScheduler {

    /** For each store of the node that is being rewritten. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final Duration DISK_SHORTAGE_PAUSE = Duration.ofSeconds(10);

    /** A pass that has kept records is repeated, because these may change. It waits this long, and ten times its own pauses. */
    private static final Duration REPEAT_DELAY = Duration.ofMinutes(10);

    /** Readiness waits this long for the first pass, unless a stored schema is incompatible. */
    private static final Duration MAX_CHECK = Duration.ofMinutes(1);

    private final RecordRewriter rewriter;
    private final WorkingCopy copy;
    private final BiConsumer<Runnable, Runnable> tasks;
    private final ActorSystem<?> system;
    private final StateStore.Setup setup;
    private Duration pauses = Duration.ZERO;
    private boolean isChecking = true;
    private boolean isAllowed;
    private boolean isPostponed = true;

    /** Identifies the present sequence of steps. An earlier one ends after its pending step. */
    private int sequence;

    /** Creates a scheduler whose {@code tasks} run one task of the working copy, and after it another on the replica's thread. */
    public RewriteScheduler(
            RecordRewriter rewriter,
            WorkingCopy copy,
            BiConsumer<Runnable, Runnable> tasks,
            ActorSystem<?> system,
            StateStore.Setup setup) {
        this.rewriter = rewriter;
        this.copy = copy;
        this.tasks = tasks;
        this.system = system;
        this.setup = setup;
    }

    /** Returns whether the node must not become ready yet, because records may turn out to be unreadable. */
    public boolean isChecking() {
        return isChecking;
    }

    /** Returns whether the first records have yet to be rewritten. */
    public boolean isPostponed() {
        return isPostponed;
    }

    /** Lets the pass replace records, because all members run this release. */
    public void allow() {
        if (!isAllowed) {
            isAllowed = true;
            sequence++;
            tasks.accept(rewriter::allow, () -> {
                isPostponed = false;
                proceed();
            });
        }
    }

    /** Schedules the next step, and after it all further ones. */
    public void proceed() {
        int own = sequence;
        Runnable next = () -> {
            if (own == sequence) {
                proceed();
            }
        };
        isChecking &= !rewriter.isComplete() && (pauses.compareTo(MAX_CHECK) < 0 || rewriter.hasIncompatibleSchema());
        if (copy.isClosed()) {
            return;
        } else if (rewriter.isComplete()) {
            if (isAllowed && !rewriter.classNames().isEmpty()) {
                after(REPEAT_DELAY.plus(pauses.multipliedBy(10)), () -> tasks.accept(rewriter::restart, next));
                pauses = Duration.ZERO;
            }
        } else if (setup.stores().provider().diskShortage().isPresent()) {
            isChecking = false;
            after(DISK_SHORTAGE_PAUSE, () -> setup.replica().execute(next));
        } else {
            AtomicInteger pausing = setup.stores().pausingRewrites();
            Duration pause = PAUSE.multipliedBy(pausing.incrementAndGet());
            pauses = pauses.plus(pause);
            after(pause, () -> {
                pausing.decrementAndGet();
                tasks.accept(rewriter::step, next);
            });
        }
    }

    private void after(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, task, system.executionContext());
    }
}
