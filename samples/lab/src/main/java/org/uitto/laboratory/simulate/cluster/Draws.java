package org.uitto.laboratory.simulate.cluster;

import java.util.List;
import org.uitto.testkit.SeededRandom;

/** Random choices from lists. */
public final class Draws {
    private Draws() {}

    public static <T> T any(SeededRandom random, List<T> candidates) {
        return candidates.get(random.below(candidates.size()));
    }
}
