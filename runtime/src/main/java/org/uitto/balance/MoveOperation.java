package org.uitto.balance;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.Balancing.Access;
import org.uitto.balance.MoveOutcome.Result;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;

/** Has the members of a group change, all in one, and then its leader. Waits by the system's scheduler alone, so that it can be simulated. */
final class MoveOperation {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(5);
    private static final Duration LEADS_WITHIN = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final ActorSystem<?> system;
    private final Access access;
    private final Move move;
    private final Duration timeout;

    MoveOperation(ActorSystem<?> system, Access access, Move move, Duration timeout) {
        this.system = system;
        this.access = access;
        this.move = move;
        this.timeout = timeout;
    }

    CompletionStage<MoveOutcome> run() {
        MembershipChange change = MembershipChange.NONE;
        for (var coming : move.coming().entrySet()) {
            change = change.adding(coming.getKey(), Member.at(coming.getValue()));
        }
        for (NodeId leaving : move.leaving()) {
            change = change.removing(leaving);
        }
        return change.equals(MembershipChange.NONE)
                ? ledAsPlanned()
                : access.changeMembers(move.group(), move.voters(), change, timeout)
                        .thenCompose(this::ledOnceChanged);
    }

    private CompletionStage<MoveOutcome> ledOnceChanged(MembershipOutcome changed) {
        if (changed.result() == MembershipOutcome.Result.DONE) {
            return ledAsPlanned();
        }
        boolean isBegun = changed.result() == MembershipOutcome.Result.UNDER_WAY;
        return ended(isBegun ? Result.UNDER_WAY : Result.REFUSED, changed.reason());
    }

    private CompletionStage<MoveOutcome> ledAsPlanned() {
        return move.leader()
                .map(leader -> ledBy(leader, in(LEADS_WITHIN.minus(PAUSE))))
                .orElseGet(() -> ended(Result.DONE, ""));
    }

    /** Who has only just become a member may need a moment until it can lead. */
    private CompletionStage<MoveOutcome> ledBy(NodeId leader, CompletableFuture<Boolean> timeIsUp) {
        return transfer(leader).thenCompose(outcome -> {
            if (outcome.flatMap(TransferOutcome::leader).filter(leader::equals).isPresent()) {
                return ended(Result.DONE, "");
            }
            return timeIsUp.isDone()
                    ? ended(
                            Result.LED_ELSEWHERE,
                            outcome.map(TransferOutcome::reason).orElse("The leader has not said what came of it."))
                    : in(PAUSE).thenCompose(now -> ledBy(leader, timeIsUp));
        });
    }

    private CompletionStage<Optional<TransferOutcome>> transfer(NodeId leader) {
        return access.transferLeadership(move.group(), Optional.of(leader), ANSWER_WITHIN)
                .handle((outcome, failure) -> Optional.ofNullable(outcome));
    }

    private static CompletionStage<MoveOutcome> ended(Result result, String reason) {
        return CompletableFuture.completedFuture(new MoveOutcome(result, reason));
    }

    /** Is done once {@code pause} is over. */
    private CompletableFuture<Boolean> in(Duration pause) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        system.scheduler().scheduleOnce(pause, () -> over.complete(true), system.executionContext());
        return over;
    }
}
