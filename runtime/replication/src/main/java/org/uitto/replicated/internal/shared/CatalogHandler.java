package org.uitto.replicated.internal.shared;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.tls.internal.operator.OperatorAccess;

/** Handles the {@link LogCommand}s that change or list the parts of a shared log, and applies their events. */
final class CatalogHandler {
    /** Adds a built-in part. It precedes the first transaction that needs it in {@code mailbox}. */
    record AddBuiltIn(String part, String mailbox) {}

    private final SharedLog log;
    private final StateMachineContext context;
    private final PartHost host;

    CatalogHandler(SharedLog log, StateMachineContext context, PartHost host) {
        this.log = log;
        this.context = context;
        this.host = host;
    }

    Decision<Object, SharedState> addParts(SharedState state, LogCommand.AddParts add) {
        List<Object> events = add.parts().stream()
                .distinct()
                .filter(part -> state.catalog.find(part) == null
                        && !state.catalog.isRetired(part)
                        && log.types().containsKey(part))
                .<Object>map(part -> new LogCommand.PartAdded(part, host.appliedIndex() + 1))
                .toList();
        return decide(state, events, add.replyTo());
    }

    Decision<Object, SharedState> retirePart(SharedState state, LogCommand.RetirePart retire, PartRunners runners) {
        Optional<String> refusal = OperatorAccess.get(context.system())
                .tokenRefusal(retire.token())
                .or(() -> Optional.of("The leader still runs " + retire.part()
                                + ". First deploy a release without it to all nodes")
                        .filter(_ -> log.types().containsKey(retire.part())))
                .or(() -> referenceTo(state, InPart.typeOf(retire.part()), runners));
        if (refusal.isPresent()) {
            throw new RejectionException(Rejection.of(refusal.get() + "."));
        }
        List<Object> events = state.catalog.find(retire.part()) == null
                ? List.of()
                : List.of(new LogCommand.PartRetired(retire.part()));
        return decide(state, events, retire.replyTo());
    }

    private static Optional<String> referenceTo(SharedState state, String type, PartRunners runners) {
        List<String> found = new ArrayList<>();
        runners.forEach(
                state,
                (runner, own) -> runner.machine
                        .constraintOn(own, type)
                        .ifPresent(name ->
                                found.add("A reference still names " + type + ". First remove it, with \"uitto unique "
                                        + InPart.typeOf(runner.row.name()) + " --allow-removal " + name + "\"")));
        return found.stream().findFirst();
    }

    /** Replies with the names in the catalog after {@code events}. */
    static Decision<Object, SharedState> decide(
            SharedState before, List<Object> events, ActorRef<LogCommand.PartNames> replyTo) {
        SharedState after = before;
        for (Object event : events) {
            after = apply(after, event);
        }
        return Decision.<Object, SharedState>of(
                        after, List.of(new Step.Reply(replyTo.unsafeUpcast(), after.catalog.describe())))
                .withEvents(events, after);
    }

    /** Applies an event of the log itself. */
    static SharedState apply(SharedState state, Object event) {
        if (event instanceof LogCommand.PartAdded added) {
            return state.withPart(added.part(), added.firstIndex(), new SuspendedPart(null));
        }
        return event instanceof LogCommand.RepeatPurge
                ? state
                : state.withRetired(((LogCommand.PartRetired) event).part());
    }
}
