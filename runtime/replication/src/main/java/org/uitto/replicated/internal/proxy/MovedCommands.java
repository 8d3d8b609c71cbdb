package org.uitto.replicated.internal.proxy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.text.internal.Durations;

/**
 * Collects the commands that a proxy's group has refused because of a split, until the {@link CommandRouter} takes them
 * back. Refusals can arrive in any order, so they are returned only together with all earlier ones. Not thread-safe.
 */
final class MovedCommands {
    /** A message from a router to a proxy. It is queued in order with the commands. */
    sealed interface Request extends NoSerializationVerificationNeeded {}

    /**
     * Makes the proxy keep refused commands instead of failing them.
     *
     * @param isRoutable selects the commands that the router can send elsewhere
     * @param onMoved called after commands were refused; must lead to a {@link Drain}
     */
    record Subscribe(Predicate<Object> isRoutable, Runnable onMoved) implements Request {}

    /**
     * Waits until no earlier command is pending.
     *
     * @param onDrained receives those of them that were refused, in order
     */
    record Drain(Consumer<List<Refused>> onDrained) implements Request {}

    /**
     * A refused command, as a message for another proxy.
     *
     * @param waitedNanos the part of its timeout that has passed
     */
    record Refused(Object message, long waitedNanos) {}

    /** Reports that a restore has undone the split that created the group, so another group may get its name. */
    record Undone() implements Request {}

    /** A request that concerns only one part of a shared log. Its commands are without the part. */
    record OfPart(String part, Request request) implements Request {}

    private record Draining(Set<PendingCommand> earlier, Drain request) {}

    private final CommandQueue queue;
    private final LongSupplier clockNanos;
    private final List<PendingCommand> refused = new ArrayList<>();
    private final Queue<Draining> drains = new ArrayDeque<>();

    /** By part; the empty name stands for a group that is not a shared log. */
    private final Map<String, Subscribe> routers = new HashMap<>();

    private final Set<Subscribe> unreported = new LinkedHashSet<>();

    MovedCommands(CommandQueue queue, LongSupplier clockNanos) {
        this.queue = queue;
        this.clockNanos = clockNanos;
    }

    /** Returns the failure of a refused command whose new group was not found in time. */
    static ReplicationException timedOut(String group, Duration timeout) {
        return new ReplicationException.NotLeader("The entity has moved to another group, but " + group
                + " did not report which within " + Durations.format(timeout)
                + " (uitto.proxy.give-up-after). A move of its type may still be copying the entities");
    }

    private static String partOf(PendingCommand command) {
        return command.command() instanceof InPart inPart ? inPart.part() : "";
    }

    void handle(Request message) {
        String part = message instanceof OfPart own ? own.part() : "";
        Request request = message instanceof OfPart own ? own.request() : message;
        if (request instanceof Drain drain) {
            Set<PendingCommand> earlier = new HashSet<>(queue.pending());
            earlier.addAll(refused);
            earlier.removeIf(command -> !partOf(command).equals(part));
            drains.add(new Draining(earlier, drain));
            check();
        } else if (request instanceof Subscribe subscribe) {
            routers.put(part, subscribe);
        }
    }

    /** Returns whether a command that was refused because of a split is kept for the router. */
    boolean keeps(PendingCommand command) {
        Subscribe router = routers.get(partOf(command));
        boolean isKept = router != null && router.isRoutable().test(InPart.unwrap(command.command()));

        if (isKept) {
            refused.add(command);
            unreported.add(router);
        }
        return isKept;
    }

    /** Reports new refusals, and completes the drains that are due. Called after commands may have left the queue. */
    void check() {
        if (!unreported.isEmpty()) {
            List<Subscribe> due = List.copyOf(unreported);
            unreported.clear();
            due.forEach(router -> router.onMoved().run());
        }
        while (!drains.isEmpty() && Collections.disjoint(drains.element().earlier(), queue.pending())) {
            Draining done = drains.remove();
            List<Refused> messages = refused.stream()
                    .filter(done.earlier()::contains)
                    .sorted(Comparator.comparingLong(PendingCommand::number))
                    .map(command -> new Refused(
                            command.replyHandler().redirect(InPart.unwrap(command.command())), waitedNanos(command)))
                    .toList();
            refused.removeIf(done.earlier()::contains);
            done.request().onDrained().accept(messages);
        }
    }

    /** A tell has no caller with a deadline, so its timeout starts in the router. */
    private long waitedNanos(PendingCommand command) {
        return command.replyHandler().isAwaited() ? clockNanos.getAsLong() - command.acceptedAtNanos() : 0;
    }

    boolean isIdle() {
        return refused.isEmpty();
    }

    /** Removes and returns the refused commands that the router has not taken back within {@code timeout}. */
    List<PendingCommand> takeTimedOut(Duration timeout) {
        List<PendingCommand> timedOut = new ArrayList<>();
        refused.removeIf(command -> waitedNanos(command) >= timeout.toNanos() && timedOut.add(command));
        return timedOut;
    }

    /** Returns the request of the router of a group that has turned out to be a part. */
    Optional<Subscribe> subscription() {
        return Optional.ofNullable(routers.get(""));
    }

    /** Removes and returns the refused commands, which will not be routed again. */
    List<PendingCommand> takeRefused() {
        List<PendingCommand> taken = List.copyOf(refused);
        refused.clear();
        return taken;
    }
}
