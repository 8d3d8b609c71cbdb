package org.uitto.recovery;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery.Access;
import org.uitto.recovery.RecoveryMessage.BeginAgain;
import org.uitto.recovery.RecoveryMessage.Identify;
import org.uitto.recovery.RecoveryMessage.JoinAnew;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;
import org.uitto.recovery.RecoveryOutcome.Result;
import org.uitto.recovery.RecoveryPlan.Survivor;
import org.uitto.role.GroupStatus;
import org.uitto.tls.internal.OperatorRefusedException;

/** Carries a plan out: first the best survivor begins again; once it leads, the others give up what they have, and get its data. Blocks its thread. */
final class RecoveryOperation {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration PATIENCE_WITH_STATUS = Duration.ofSeconds(2);

    private static final String AGAIN =
            " Don't touch the data of any node. Run the same command again in a while: it goes on from here.";

    private final Access access;
    private final Platform platform;
    private final RecoveryPlan plan;
    private final GroupId group;
    private final Duration timeout;
    private final long untilNanos;

    RecoveryOperation(Access access, Platform platform, RecoveryPlan plan, Duration timeout) {
        this.access = access;
        this.platform = platform;
        this.plan = plan;
        this.group = new GroupId(plan.actor());
        this.timeout = timeout;
        this.untilNanos = platform.nanoTime() + timeout.toNanos();
    }

    RecoveryOutcome run() {
        Survivor best = plan.survivors().get(0);
        SortedMap<NodeId, String> survivors = new TreeMap<>();
        plan.survivors().forEach(each -> survivors.put(new NodeId(each.node()), each.contact()));
        Optional<Outcome> begun = ask(
                best,
                replyTo -> plan.unfinished()
                        ? new Identify(group, replyTo)
                        : new BeginAgain(group, best.last(), survivors, replyTo));
        if (begun.isEmpty()) {
            return new RecoveryOutcome(
                    Result.UNKNOWN,
                    "Node " + best.node()
                            + " has not said in time what came of it; version 0.1 knows nothing of recoveries. See \"status "
                            + group + "\" before anything else is done.");
        } else if (!begun.get().trouble().isEmpty()) {
            return new RecoveryOutcome(Result.REFUSED, begun.get().trouble() + ".");
        } else if (!isTrueOf(best, status -> status.role() == GroupStatus.Role.LEADER)) {
            return new RecoveryOutcome(
                    Result.PARTLY_DONE,
                    "Node " + best.node() + " has begun again, and does not lead yet: a large state takes its time."
                            + AGAIN);
        }
        GroupIdentity successor = begun.get().identity().orElseThrow();
        for (Survivor other : plan.survivors().subList(1, plan.survivors().size())) {
            Optional<String> trouble = join(other, successor, best.last().index());
            if (trouble.isPresent()) {
                return new RecoveryOutcome(Result.PARTLY_DONE, trouble.get() + AGAIN);
            }
        }
        return isTrueOf(best, status -> isComplete(status.configuration()))
                ? new RecoveryOutcome(Result.DONE, "")
                : new RecoveryOutcome(
                        Result.PARTLY_DONE,
                        "Not all survivors decide with " + best.node()
                                + " yet; the group goes on with that by itself. See \"members list " + group + "\".");
    }

    /** One after the other: until a survivor has the data of the first, those behind it keep what they have. Says what went wrong. */
    private Optional<String> join(Survivor other, GroupIdentity successor, long lastIndex) {
        Optional<Outcome> joined = ask(other, replyTo -> new JoinAnew(group, successor, replyTo));
        if (joined.filter(outcome -> outcome.trouble().isEmpty()).isEmpty()) {
            return Optional.of("Node " + other.node() + " has not joined: "
                    + joined.map(Outcome::trouble).orElse("it does not answer") + ".");
        }
        boolean hasAll = isTrueOf(
                other,
                status ->
                        status.role() != GroupStatus.Role.HALTED && status.log().durableIndex() >= lastIndex);
        return hasAll ? Optional.empty() : Optional.of("Node " + other.node() + " is still getting the data.");
    }

    private static boolean isComplete(Configuration configuration) {
        return !configuration.isJoint() && configuration.target().isEmpty();
    }

    private Optional<Outcome> ask(Survivor survivor, Function<ActorRef<Outcome>, Order> order) {
        try {
            return Optional.of(platform.join(access.order(survivor.contact(), order, timeout)));
        } catch (CompletionException e) {
            return OperatorRefusedException.reasonIn(e).map(reason -> new Outcome(reason, Optional.empty()));
        }
    }

    private boolean isTrueOf(Survivor survivor, Predicate<GroupStatus> wanted) {
        while (true) {
            boolean isSo = access.status(group, survivor.contact(), PATIENCE_WITH_STATUS)
                    .handle((status, failure) -> status != null && wanted.test(status.group()))
                    .toCompletableFuture()
                    .join();
            if (isSo || platform.nanoTime() > untilNanos) {
                return isSo;
            }
            platform.sleep(PAUSE);
        }
    }
}
