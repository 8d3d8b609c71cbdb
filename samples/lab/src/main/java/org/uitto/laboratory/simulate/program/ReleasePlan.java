package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.uitto.laboratory.simulate.cluster.ClusterSetup;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.Style;

/** Sequences of releases that need so many choices to coincide that a random run rarely has them. The seed still draws all other choices. */
@SuppressWarnings("ImmutableEnumChecker") // The collections are unmodifiable.
public enum ReleasePlan {
    /** A migration is deployed, and removed without {@code oldestReadable}, while an entity is idle in the disk store. */
    IDLE_MIGRATION(Set.of(Edit.ADD_FIELD), List.of(Edit.FILL_FIELD, Edit.REMOVE_MIGRATION)),
    /** The last field of a JDK class is removed on all nodes, and that is rolled back. */
    REMOVAL(Set.of(), List.of(Edit.REMOVE_JDK_FIELD)),
    /** An unused field is rolled back before a split. */
    UNUSED_FIELD(Set.of(), List.of(Edit.ADD_FIELD)),
    /** A faulty canary precedes a correct release. */
    FAULTY_CANARY(Set.of(), List.of(Edit.ADD_FIELD)),
    /** A canary is rolled back after it has taken a snapshot with a filled field. */
    FILLED_CANARY(Set.of(Edit.ADD_FIELD), List.of(Edit.FILL_FIELD)),
    /** A field of durable states is rolled back at the cut of a split. */
    ROLLBACK_AT_CUT(Set.of(Edit.ADD_FIELD), List.of(Edit.FILL_FIELD)),
    /** One release removes a field of durable states, while the leaders change. It takes every second seed of {@link #REMOVAL}. */
    DIRECT_REMOVAL(Set.of(Edit.OMIT_ANNOUNCEMENT), List.of(Edit.REMOVE_JDK_FIELD)),
    /** A canary writes durable states with a higher version, and is rolled back. It takes every second seed of {@link #FILLED_CANARY}. */
    DURABLE_CANARY(Set.of(Edit.ADD_FIELD), List.of(Edit.FILL_FIELD)),
    /** A canary fills a field without a declaration, and the next release with one. It takes every second seed of {@link #FAULTY_CANARY}. */
    UNDECLARED_CANARY(Set.of(Edit.ADD_FIELD), List.of(Edit.FILL_FIELD));

    /** Each plan has one of this many consecutive seeds. */
    private static final int PERIOD = 25;

    /** The edits of the first release. */
    final Set<Edit> first;

    /** The edit of each later release. */
    final List<Edit> steps;

    ReleasePlan(Set<Edit> first, List<Edit> steps) {
        this.first = first;
        this.steps = steps;
    }

    /** Returns the plan of a seed, if it has one. Seed 1 has the first. */
    public static Optional<ReleasePlan> of(long seed) {
        int position = Math.floorMod(seed - 1, PERIOD);
        return Stream.of(values())
                .filter(plan -> plan != DIRECT_REMOVAL && plan != DURABLE_CANARY && plan != UNDECLARED_CANARY)
                .skip(position)
                .findFirst()
                .map(plan -> plan == REMOVAL && seed % 2 != 0 ? DIRECT_REMOVAL : plan)
                .map(plan -> plan == FILLED_CANARY && seed % 2 == 0 ? DURABLE_CANARY : plan)
                .map(plan -> plan == FAULTY_CANARY && seed % 2 != 0 ? UNDECLARED_CANARY : plan);
    }

    /** Returns the operations of its runs. */
    public List<Operation> operations() {
        List<Operation> operations = new ArrayList<>(Collections.nCopies(steps.size(), Operation.UPDATE));
        if (this == UNUSED_FIELD || this == ROLLBACK_AT_CUT) {
            operations.add(Operation.SPLIT);
        }
        return operations;
    }

    /** Returns false for a setup whose faults, snapshots or repairs could hide a bug. */
    public boolean suits(ClusterSetup setup) {
        return !setup.hasFaults()
                && !setup.comparesStates()
                && setup.members().size() > 1
                && setup.snapshotAfterBytes() == Long.MAX_VALUE
                && switch (this) {
                    case IDLE_MIGRATION -> setup.diskStoreChance() == 1;
                    case FILLED_CANARY -> setup.diskStoreChance() == 0;
                    default -> true;
                };
    }

    boolean suits(Program program) {
        boolean usesKryo = !program.has(Feature.JACKSON);
        return switch (this) {
            case IDLE_MIGRATION -> usesKryo && !program.logsStates() && !program.has(Feature.OLDEST_READABLE);
            case REMOVAL, UNUSED_FIELD, FILLED_CANARY -> usesKryo && !program.logsStates();
            case FAULTY_CANARY -> !program.has(Feature.VIEWS); // A missing view would also keep it unready.
            case UNDECLARED_CANARY -> usesKryo && FAULTY_CANARY.suits(program);
            // An adapter would fill the field again.
            case DIRECT_REMOVAL, DURABLE_CANARY -> ROLLBACK_AT_CUT.suits(program) && !program.has(Feature.ADAPTERS);
            case ROLLBACK_AT_CUT -> usesKryo && program.style() == Style.DURABLE_STATE;
        };
    }
}
