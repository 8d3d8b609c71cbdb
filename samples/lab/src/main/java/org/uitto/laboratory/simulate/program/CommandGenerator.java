package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.testkit.SeededRandom;

/** Generates the commands that the features of a program allow, with unique ids and deadlines. */
final class CommandGenerator {
    /** The entities that get commands from the start. */
    static final List<String> ENTITY_IDS = List.of("anna", "bert", "cleo");

    private static final String PADDING = "x".repeat(40_000);

    private final Program program;
    private final SeededRandom random;
    private final List<Kind> kinds = new ArrayList<>(List.of(Kind.REFUSE, Kind.FAIL, Kind.GET, Kind.GET));
    private final Set<Long> deadlines = new HashSet<>();
    private long lastId;

    CommandGenerator(Program program, SeededRandom random) {
        this.program = program;
        this.random = random;
        kinds.addAll(Collections.nCopies(6, Kind.ADD));
        allow(Feature.MESSAGES, Kind.SEND);
        allow(Feature.DURABLE_TIMERS, Kind.SET_ALARM);
        allow(Feature.ACTOR_TIMERS, Kind.DEFER);
        allow(Feature.STASH, Kind.PAUSE);
        allow(Feature.DELETABLE, Kind.CLOSE);
    }

    private void allow(Feature feature, Kind kind) {
        int weight = 1 + random.below(kind == Kind.SEND ? 8 : 3);
        kinds.addAll(Collections.nCopies(program.has(feature) ? weight : 0, kind));
    }

    Action next(long nowMillis) {
        return next(kinds.get(random.below(kinds.size())), nowMillis);
    }

    Action next(Kind kind, long nowMillis) {
        long id = ++lastId;
        long millis = switch (kind) {
            case DEFER -> random.between(1, 500);
            case SET_ALARM -> unusedDeadline(nowMillis + random.between(1, 1_000));
            default -> 0;
        };
        int itemCount = program.has(Feature.LARGE_STATE) && (id < 10 || random.chance(0.03)) ? 220 : 2;
        boolean isPadded = program.has(Feature.LARGE_VALUES) && random.chance(kind == Kind.SEND ? 0.7 : 0.1);
        return new Action(
                kind,
                id,
                millis,
                program.has(Feature.STOP) && (kind == Kind.ADD || kind == Kind.CLOSE) && random.chance(0.2),
                kind == Kind.SEND ? ENTITY_IDS.get(random.below(ENTITY_IDS.size())) : "",
                LongStream.range(id, kind == Kind.ADD ? id + itemCount : id)
                        .boxed()
                        .toList(),
                PADDING.substring(0, !isPadded ? 0 : kind == Kind.SEND ? PADDING.length() / 2 : PADDING.length()));
    }

    private long unusedDeadline(long earliest) {
        long deadline = earliest;
        while (!deadlines.add(deadline)) {
            deadline++;
        }
        return deadline;
    }
}
