package org.uitto.testkit.internal.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.uitto.testkit.SequentialModel;

/**
 * Decides whether a history is linearizable: whether each operation can be assigned an instant between its call and its
 * return such that the results match the model.
 *
 * <p>Each independent part of the model, such as a key, is checked separately (Herlihy and Wing 1990, locality). The
 * algorithm is Wing and Gong's, with Lowe's memoization ("Testing for linearizability", 2017): each set of operations
 * and resulting state is tried once. Operations that certainly failed are ignored, as are reads with an unknown
 * outcome.
 *
 * @param <S> a state of the model
 * @param <I> the input of an operation
 * @param <R> the result of an operation
 */
public final class LinearizabilityChecker<S, I, R> {
    private static final long DEFAULT_STEP_LIMIT = 20_000_000;

    private final SequentialModel<S, I, R> model;
    private final long stepLimit;

    /** Creates a checker that gives up a part after 20 million steps. */
    public LinearizabilityChecker(SequentialModel<S, I, R> model) {
        this(model, DEFAULT_STEP_LIMIT);
    }

    /** Creates a checker that gives up a part after {@code stepLimit} steps. */
    public LinearizabilityChecker(SequentialModel<S, I, R> model, long stepLimit) {
        this.model = model;
        this.stepLimit = stepLimit;
    }

    /**
     * Checks {@code history}, whose operations may be in any order. A violation in any part takes precedence over an
     * undecided part.
     */
    public LinearizabilityVerdict check(List<Operation<I, R>> history) {
        return check(history, false);
    }

    /** Also requires that the operations of each client take effect in the order of {@code history}, even if they overlap. */
    public LinearizabilityVerdict checkInClientOrder(List<Operation<I, R>> history) {
        return check(history, true);
    }

    private LinearizabilityVerdict check(List<Operation<I, R>> history, boolean keepsClientOrder) {
        Map<Object, List<Operation<I, R>>> parts = new LinkedHashMap<>();
        for (Operation<I, R> operation : history) {
            if (matters(operation)) {
                parts.computeIfAbsent(model.part(operation.input()), _ -> new ArrayList<>())
                        .add(operation);
            }
        }
        LinearizabilityVerdict verdict = new LinearizabilityVerdict.Linearizable();
        for (Map.Entry<Object, List<Operation<I, R>>> part : parts.entrySet()) {
            LinearizabilityVerdict ofPart =
                    new LinearizationSearch<>(model, part.getKey(), part.getValue(), keepsClientOrder, stepLimit).run();
            if (ofPart instanceof LinearizabilityVerdict.Violation) {
                return ofPart;
            } else if (!ofPart.isLinearizable()) {
                verdict = ofPart;
            }
        }
        return verdict;
    }

    private boolean matters(Operation<I, R> operation) {
        return switch (operation.outcome()) {
            case OK -> true;
            case FAIL -> false;
            case UNKNOWN -> !model.isRead(operation.input());
        };
    }
}
