package org.uitto.replicated.internal.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.replicated.internal.shared.SharedStubs.stub;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.PrerequisiteException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.Transact;

/** The decision of a transaction combines those of its steps. A part's state is the list of its events. */
class TransactionDecisionTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.load());
    private static final RowsChanged ROWS = new RowsChanged(List.of());

    /** Its command, which is also its event. */
    private record Write(int growth, long maxPendingCount, boolean isAllowedInDispute, boolean needsPrerequisite) {
        Write(int growth) {
            this(growth, Long.MAX_VALUE, true, false);
        }
    }

    private final List<Object> proposedStates = new ArrayList<>();
    private final SharedStateMachine machine;
    private final SharedState state;

    TransactionDecisionTest() {
        SharedLog log = new SharedLog(new SharedAddressing(_ -> EntityAddressing.NONE), _ -> {});
        StateMachineContext context = SharedStubs.context(KIT.system());
        machine = new SharedStateMachine(log, context, stub(PartHost.class, (method, _) -> switch (method) {
            case "create" -> stub(StateMachine.class, this::onPart);
            case "appliedIndex" -> 1L;
            default -> null;
        }));
        SharedState added = SharedState.EMPTY;
        for (String part : List.of("first", "second")) {
            log.attach(
                    part,
                    new SharedLog.PartType(
                            () -> new StateMachineDefinition<>(
                                    _ -> machine, EntityAddressing.NONE, String.class, false, null),
                            false));
            added = machine.apply(added, List.of(new LogCommand.PartAdded(part, 1)));
        }
        state = machine.store().onCommitted(added);
    }

    private @Nullable Object onPart(String method, Object[] arguments) {
        if (method.equals("onNotice") && arguments[1] instanceof ReplicaNotice.Proposed) {
            proposedStates.add(arguments[0]);
        }
        return switch (method) {
            case "store" -> stub(StateStore.class, (own, states) -> own.equals("onCommitted") ? states[0] : null);
            case "emptyState" -> List.of();
            case "apply" -> arguments[0];
            case "isAllowedInDispute" -> ((Write) arguments[1]).isAllowedInDispute;
            case "handle" -> decide((List<?>) arguments[0], (Write) arguments[1]);
            default -> null;
        };
    }

    private static Decision<Object, Object> decide(List<?> before, Write write) {
        if (write.needsPrerequisite) {
            throw new PrerequisiteException("earlier");
        }
        Object after = Stream.concat(before.stream(), Stream.of(write.growth)).toList();
        return new Decision<>(
                List.of(write, ROWS),
                after,
                List.of(),
                List.of(),
                true,
                write::growth,
                null,
                write.maxPendingCount,
                false);
    }

    @AfterAll
    static void end() {
        KIT.shutdownTestKit();
    }

    /** The steps alternate between the two parts. */
    private static Transact transaction(Write... writes) {
        return new Transact(
                new Transact.Header(
                        Transact.Mode.COMMIT,
                        List.of(),
                        "",
                        0,
                        Transact.NO_STEP,
                        new byte[0],
                        KIT.system().ignoreRef()),
                IntStream.range(0, writes.length)
                        .mapToObj(i -> new InPart(i % 2 == 0 ? "first" : "second", writes[i]))
                        .toList());
    }

    @Test
    void eachPartLearnsOfEachOfItsSteps() {
        Decision<Object, SharedState> decision =
                machine.handle(state, transaction(new Write(1), new Write(2), new Write(3)));
        machine.onNotice(decision.state(), new ReplicaNotice.Proposed(decision));

        assertEquals(List.of(List.of(1), List.of(2), List.of(1, 3)), proposedStates);
        assertEquals(
                List.of(new Write(1), new Write(2), new Write(3), ROWS, ROWS, ROWS),
                decision.events().stream().map(InPart::unwrap).toList());
    }

    @Test
    void theStrictestStepSetsTheLimits() {
        Write strict = new Write(1, 7, false, false);
        Decision<Object, SharedState> decision =
                machine.handle(state, transaction(new Write(-1), strict, new Write(-1)));

        assertEquals(1, decision.growth().getAsInt());
        assertEquals(7, decision.maxPendingCount());
        assertEquals(
                -1,
                machine.handle(state, transaction(new Write(-1), new Write(-1)))
                        .growth()
                        .getAsInt());
        assertFalse(machine.isAllowedInDispute(state, transaction(new Write(1), strict), false));
        assertTrue(machine.isAllowedInDispute(state, transaction(new Write(1), new Write(1)), false));
    }

    @Test
    void aPrerequisiteGoesToThePartThatNeedsIt() {
        Write waiting = new Write(1, 1, true, true);

        for (Object command : List.of(transaction(new Write(1), waiting), new InPart("second", waiting))) {
            assertEquals(
                    new InPart("second", "earlier"),
                    assertThrows(PrerequisiteException.class, () -> machine.handle(state, command))
                            .prerequisite());
        }
    }
}
