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

/**
 * Executes one move: a single membership change, then a leadership transfer. Waits only through the system's scheduler,
 * so that it can be simulated.
 */
record MoveOperation(ActorSystem<?> system, Access access, Move move, Duration timeout) {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    CompletionStage<MoveOutcome> run() {
        MembershipChange change = MembershipChange.NONE;
        for (var coming : move.coming().entrySet()) {
            change = change.adding(coming.getKey(), Member.at(coming.getValue()));
        }
        for (NodeId leaving : move.leaving()) {
            change = change.removing(leaving);
        }
        return change.equals(MembershipChange.NONE)
                ? transferIfPlanned()
                : access.changeMembers(move.group(), move.voters(), change, timeout)
                        .thenCompose(this::afterMembershipChange);
    }

    private CompletionStage<MoveOutcome> afterMembershipChange(MembershipOutcome changed) {
        if (changed.result() == MembershipOutcome.Result.DONE) {
            return transferIfPlanned();
        }
        boolean isInProgress = changed.result() == MembershipOutcome.Result.UNDER_WAY;
        return completed(isInProgress ? Result.UNDER_WAY : Result.REFUSED, changed.reason());
    }

    private CompletionStage<MoveOutcome> transferIfPlanned() {
        return move.leader()
                .map(leader -> transferWithRetry(leader, after(TRANSFER_TIMEOUT.minus(RETRY_INTERVAL))))
                .orElseGet(() -> completed(Result.DONE, ""));
    }

    /** Retries the transfer until the deadline, because a new member may need a moment before it can lead. */
    private CompletionStage<MoveOutcome> transferWithRetry(NodeId leader, CompletableFuture<Boolean> deadline) {
        return transfer(leader).thenCompose(outcome -> {
            if (outcome.flatMap(TransferOutcome::leader).filter(leader::equals).isPresent()) {
                return completed(Result.DONE, "");
            }
            return deadline.isDone()
                    ? completed(
                            Result.LED_ELSEWHERE,
                            outcome.map(TransferOutcome::reason)
                                    .orElse("The leader did not report the outcome of the leadership transfer."))
                    : after(RETRY_INTERVAL).thenCompose(_ -> transferWithRetry(leader, deadline));
        });
    }

    private CompletionStage<Optional<TransferOutcome>> transfer(NodeId leader) {
        return access.transferLeadership(move.group(), Optional.of(leader), REPLY_TIMEOUT)
                .handle((outcome, _) -> Optional.ofNullable(outcome));
    }

    private static CompletionStage<MoveOutcome> completed(Result result, String reason) {
        return CompletableFuture.completedFuture(new MoveOutcome(result, reason));
    }

    /** Returns a future that completes after {@code delay}. */
    private CompletableFuture<Boolean> after(Duration delay) {
        CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
        system.scheduler().scheduleOnce(delay, () -> elapsed.complete(true), system.executionContext());
        return elapsed;
    }
}
