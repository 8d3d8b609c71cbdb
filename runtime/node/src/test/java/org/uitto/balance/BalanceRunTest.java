package org.uitto.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.MoveOutcome.Result;

/** Tests when a rebalancing plans again. */
class BalanceRunTest {
    private final List<String> unbalanced = new ArrayList<>(List.of("a", "b", "c"));
    private final List<String> steps = new ArrayList<>();

    private BalancePlan plan() {
        steps.add("plan");
        List<Move> moves = unbalanced.stream()
                .map(group -> new Move(group, new TreeSet<>(), new TreeMap<>(), new TreeSet<>(), Optional.empty()))
                .toList();
        return new BalancePlan(Optional.empty(), moves, List.of(), new TreeMap<>());
    }

    private BalancePlan run(Duration perMove, String refusedGroup) {
        AtomicLong nanos = new AtomicLong();
        BalanceRun.Mover mover = (move, number, count) -> {
            steps.add(move.group() + " " + number + "/" + count);
            nanos.addAndGet(perMove.toNanos());
            if (move.group().equals(refusedGroup)) {
                return new MoveOutcome(Result.REFUSED, "The members have changed.");
            }
            unbalanced.remove(move.group());
            return new MoveOutcome(Result.DONE, "");
        };
        return BalanceRun.execute(plan(), this::plan, mover, nanos::get);
    }

    @Test
    void executesQuickMovesFromOnePlan() {
        assertEquals(List.of(), run(Duration.ofSeconds(1), "").moves());
        assertEquals(List.of("plan", "a 1/3", "b 2/3", "c 3/3", "plan"), steps);
    }

    @Test
    void plansAgainWhenThePlanIsOld() {
        run(Duration.ofSeconds(20), "");

        assertEquals(List.of("plan", "a 1/3", "b 2/3", "plan", "c 3/3", "plan"), steps);
    }

    @Test
    void plansAgainAfterARefusedMoveAndDoesNotRepeatIt() {
        BalancePlan last = run(Duration.ZERO, "a");

        assertEquals(List.of("plan", "a 1/3", "plan", "b 2/3", "c 3/3", "plan"), steps);
        assertEquals(List.of("a"), last.moves().stream().map(Move::group).toList());
    }

    @Test
    void endsIfItsMovesAreUndone() {
        BalancePlan same = plan();
        List<Integer> numbers = new ArrayList<>();
        BalanceRun.Mover mover = (_, number, _) -> {
            numbers.add(number);
            return new MoveOutcome(Result.DONE, "");
        };

        assertEquals(same, BalanceRun.execute(same, () -> same, mover, () -> 0));
        assertEquals(List.of(1, 2, 3, 4, 5, 6, 7, 8, 9), numbers, "three moves of each group");
    }
}
