package org.uitto.testkit.internal.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.uitto.testkit.SequentialModel;

/**
 * A backtracking search for a linearization of the operations on one part of a model.
 *
 * <p>Operations are ordered by call time, with those of unknown outcome last: such an operation is assumed to have
 * taken effect only if no completed one can come next. Unknown operations with the same input are interchangeable, so
 * only the earliest is tried.
 *
 * @param <S> a state of the model
 * @param <I> the input of an operation
 * @param <R> the result of an operation
 */
final class LinearizationSearch<S, I, R> {
    private final SequentialModel<S, I, R> model;
    private final Object part;
    private final long stepLimit;
    private final List<Operation<I, R>> operations;
    private final int completedCount;
    /** For each operation of unknown outcome, the previous one with the same input; -1 if there is none. */
    private final int[] previousEquivalent;

    /** For each operation, the completed one that must precede it because of its client's order; -1 if there is none. */
    private final int[] predecessor;
    /** For each operation, the next one of its client; -1 if there is none, or if the order is free. */
    private final int[] successor;

    private final BitSet done = new BitSet();
    private final List<Choice<S>> path = new ArrayList<>();
    private final Set<Visited<S>> visited = new HashSet<>();
    private S state;
    private int firstOpen;
    private long steps;
    private int[] longest = {};
    private int[] stuck = {};
    private boolean everStuck;

    /** A linearized operation, with the search state before it. */
    private record Choice<S>(int operation, S before, int firstOpenBefore) {}

    /**
     * A memoized search state: the linearized operations and the resulting model state. All operations before the first
     * open one are done, so the set takes only a few bits, however long the history is.
     */
    private record Visited<S>(int firstOpen, BitSet doneBehind, BitSet doneOfUnknown, S state) {}

    LinearizationSearch(
            SequentialModel<S, I, R> model,
            Object part,
            List<Operation<I, R>> unordered,
            boolean keepsClientOrder,
            long stepLimit) {
        this.model = model;
        this.part = part;
        this.stepLimit = stepLimit;
        this.operations = new ArrayList<>(unordered);
        this.operations.sort(Comparator.comparing((Operation<I, R> operation) -> isUnknown(operation))
                .thenComparingLong(Operation::callNanos));
        this.completedCount = (int)
                operations.stream().filter(operation -> !isUnknown(operation)).count();
        this.previousEquivalent = findEquivalents();
        this.predecessor = new int[operations.size()];
        Arrays.fill(predecessor, -1);
        this.successor = predecessor.clone();
        if (keepsClientOrder) {
            linkByClient(unordered);
        }
        this.state = model.initial();
    }

    LinearizabilityVerdict run() {
        int from = 0;
        while (firstOpen < completedCount) {
            if (++steps > stepLimit) {
                return new LinearizabilityVerdict.Undecided(part, stepLimit);
            }
            int next = advance(from);
            if (next >= 0) {
                from = 0;
            } else if (path.isEmpty()) {
                return new LinearizabilityVerdict.Violation(part, describe(longest), describe(stuck));
            } else {
                from = backtrack() + 1;
            }
        }
        return new LinearizabilityVerdict.Linearizable();
    }

    /**
     * Linearizes the first possible operation with a number of at least {@code from}, and returns its number; -1 if
     * there is none.
     */
    private int advance(int from) {
        long deadline = earliestReturn();
        for (int i = nextCandidate(Math.max(from, firstOpen), deadline); i >= 0; i = nextCandidate(i + 1, deadline)) {
            if (tryNext(i)) {
                return i;
            }
        }
        rememberIfLongest(deadline);
        return -1;
    }

    private boolean tryNext(int number) {
        if (!isInClientOrder(number)) {
            return false;
        }
        Operation<I, R> operation = operations.get(number);
        SequentialModel.Step<S, R> step = model.apply(state, operation.input());
        if (operation.result() != null && !operation.result().equals(step.result())) {
            return false;
        }
        done.set(number);
        int nextOpen = Math.min(done.nextClearBit(firstOpen), completedCount);
        Visited<S> next = new Visited<>(
                nextOpen,
                done.get(nextOpen, completedCount),
                done.get(completedCount, operations.size()),
                step.state());
        if (!visited.add(next)) {
            done.clear(number);
            return false;
        }
        path.add(new Choice<>(number, state, firstOpen));
        state = step.state();
        firstOpen = nextOpen;
        return true;
    }

    private int backtrack() {
        Choice<S> last = path.removeLast();
        done.clear(last.operation());
        state = last.before();
        firstOpen = last.firstOpenBefore();
        return last.operation();
    }

    /** Returns the earliest return time of the open operations. An operation that is called later cannot be next. */
    private long earliestReturn() {
        long earliest = Long.MAX_VALUE;
        for (int i = firstOpen; i >= 0 && i < completedCount; i = done.nextClearBit(i + 1)) {
            Operation<I, R> operation = operations.get(i);
            if (operation.callNanos() > earliest) {
                break;
            }
            earliest = Math.min(earliest, operation.returnNanos());
        }
        return earliest;
    }

    /**
     * Returns the first open operation with a number of at least {@code from} that was called by {@code deadline}; -1
     * if there is none.
     */
    private int nextCandidate(int from, long deadline) {
        int i = done.nextClearBit(from);
        if (i < completedCount) {
            if (operations.get(i).callNanos() <= deadline) {
                return i;
            }
            i = done.nextClearBit(completedCount);
        }
        while (i < operations.size() && operations.get(i).callNanos() <= deadline) {
            if (previousEquivalent[i] < 0 || done.get(previousEquivalent[i])) {
                return i;
            }
            i = done.nextClearBit(i + 1);
        }
        return -1;
    }

    private void rememberIfLongest(long deadline) {
        if (everStuck && path.size() <= longest.length) {
            return;
        }
        everStuck = true;
        longest = path.stream().mapToInt(Choice::operation).toArray();
        stuck = IntStream.iterate(nextCandidate(firstOpen, deadline), i -> i >= 0, i -> nextCandidate(i + 1, deadline))
                .toArray();
    }

    private List<String> describe(int[] numbers) {
        return Arrays.stream(numbers)
                .mapToObj(number -> operations.get(number).toString())
                .toList();
    }

    private void linkByClient(List<Operation<I, R>> history) {
        IdentityHashMap<Operation<I, R>, Integer> numbers = new IdentityHashMap<>();
        IntStream.range(0, history.size()).forEach(number -> numbers.put(operations.get(number), number));
        Map<String, Integer> last = new HashMap<>();
        for (Operation<I, R> operation : history) {
            int number = Objects.requireNonNull(numbers.get(operation));
            Integer previous = last.put(operation.client(), number);
            if (previous != null) {
                successor[previous] = number;
                predecessor[number] = previous < completedCount ? previous : predecessor[previous];
            }
            previousEquivalent[number] = -1; // Equal inputs at different places are not interchangeable.
        }
    }

    /** Returns whether its client's earlier completed operations are done, and none of the later ones. */
    private boolean isInClientOrder(int number) {
        int later = successor[number];
        while (later >= completedCount && !done.get(later)) {
            later = successor[later];
        }
        return (later < 0 || !done.get(later)) && (predecessor[number] < 0 || done.get(predecessor[number]));
    }

    private int[] findEquivalents() {
        int[] equivalents = new int[operations.size()];
        Arrays.fill(equivalents, -1);
        Map<I, Integer> last = new HashMap<>();
        for (int i = completedCount; i < equivalents.length; i++) {
            Integer before = last.put(operations.get(i).input(), i);
            equivalents[i] = before == null ? -1 : before;
        }
        return equivalents;
    }

    private static boolean isUnknown(Operation<?, ?> operation) {
        return operation.outcome() == Operation.Outcome.UNKNOWN;
    }
}
