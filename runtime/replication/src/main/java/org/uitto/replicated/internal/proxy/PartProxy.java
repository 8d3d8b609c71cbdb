package org.uitto.replicated.internal.proxy;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.StreamedCommands;

/** Stands for the proxy of a part of a shared log. It passes each message to the log's proxy, with the name of the part. Thread-safe. */
public record PartProxy(String part, ActorRef<Object> log) {
    /** Returns a reference that does so on the sender's thread. */
    public ActorRef<Object> toRef(ActorSystem<?> system) {
        return CommandRouter.functionRef(system, "uitto-part-" + part, this::tell);
    }

    /** Returns the behavior of a proxy that has learned that its group is a part. */
    Behavior<Object> toBehavior() {
        return Behaviors.receiveMessage(message -> {
            tell(message);
            return Behaviors.same();
        });
    }

    void tell(Object message) {
        switch (message) {
            case ShutdownDrain.Request drain -> drain.done().complete(null); // The log's proxy has the commands.
            case ProxyInput.GetToken _, ProxyInput.GetLocalToken _ -> log.tell(message);
            case StreamedCommands run -> log.tell(inPart(run));
            case ProxyInput _ -> {} // It was meant for the proxy that this one has replaced.
            default -> log.tell(inPart(message));
        }
    }

    private Object inPart(Object message) {
        return switch (message) {
            case ReadOnlyRequest read -> new ReadOnlyRequest(read.consistency(), new InPart(part, read.command()));
            case TracedCommand traced -> new TracedCommand(inPart(traced.command()), traced.call());
            case StreamedCommands run ->
                new StreamedCommands(
                        run.commands().stream().map(this::inPart).toList(), run.firstTicket(), run.stream());
            case MovedCommands.Request request -> new MovedCommands.OfPart(part, request);
            default -> new InPart(part, message);
        };
    }
}
