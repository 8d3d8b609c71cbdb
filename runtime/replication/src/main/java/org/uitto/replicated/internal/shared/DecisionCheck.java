package org.uitto.replicated.internal.shared;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.machine.PartCheck;

/** Passes one decision of a shared log to the {@link PartCheck}s of its parts. */
record DecisionCheck(PartRunners runners, SharedState before, SharedState after) implements PartCheck.Log {
    /** Throws to reject the decision, in which a part has these events. */
    void run(PartRunner runner, List<?> events) {
        PartCheck.Part own = partOf(runner);
        if (own != null) {
            own.check().check(own, events, this);
        }
    }

    @Override
    public List<String> partNames() {
        return List.copyOf(before.catalog.names());
    }

    @Override
    public PartCheck.@Nullable Part part(String name) {
        PartRunner runner = runners.running(name);
        return runner == null ? null : partOf(runner);
    }

    private PartCheck.@Nullable Part partOf(PartRunner runner) {
        return runner.check == null || before.stateOf(runner.row) == null
                ? null
                : new PartCheck.Part(runner.row.name(), runner.check, runner.stateIn(before), runner.stateIn(after));
    }
}
