package org.uitto.replicated.internal.shared;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.StateMachineContext;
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

    Decision<Object, SharedState> retirePart(SharedState state, LogCommand.RetirePart retire) {
        Optional<String> refusal = OperatorAccess.get(context.system())
                .tokenRefusal(retire.token())
                .or(() -> Optional.of("The leader still runs " + retire.part()
                                + ". First deploy a release without it to all nodes")
                        .filter(_ -> log.types().containsKey(retire.part())));
        if (refusal.isPresent()) {
            throw new RejectionException(Rejection.of(refusal.get() + "."));
        }
        List<Object> events = state.catalog.find(retire.part()) == null
                ? List.of()
                : List.of(new LogCommand.PartRetired(retire.part()));
        return decide(state, events, retire.replyTo());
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
