package org.uitto.laboratory.simulate;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.uitto.laboratory.simulate.cluster.MixedOperations;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.OperatorAction;

/** Runs seeds for the mutation gate, which loads this class by name. */
public final class MutantSearch {
    private MutantSearch() {}

    /**
     * Runs a seed, and throws at its first violation.
     *
     * @param script empty for the preset's own choice. Otherwise operations in lower case, actions, or steps of a mixed action joined by {@code +}
     */
    public static void run(String presetName, long seed, List<String> script) {
        ClusterPreset preset = ClusterPreset.valueOf(presetName);
        if (script.isEmpty()) {
            preset.run(seed);
            return;
        }
        List<Operation> operations = script.stream()
                .filter(word -> Character.isLowerCase(word.charAt(0)))
                .map(word -> Operation.valueOf(word.toUpperCase(Locale.ROOT)))
                .toList();
        Deque<String> actions = new ArrayDeque<>(script.subList(operations.size(), script.size()));
        preset.run(seed, operations, actions.size(), operator -> {
            String action = actions.remove();
            if (action.contains("+")) {
                operator.mix(Stream.of(action.split("\\+", -1))
                        .map(MixedOperations.Step::valueOf)
                        .toList());
            } else {
                operator.perform(OperatorAction.valueOf(action));
            }
        });
    }
}
