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
        if (message instanceof ShutdownDrain.Request drain) {
            drain.done().complete(null); // The log's proxy has the commands.
        } else if (message instanceof ProxyInput.GetToken || message instanceof ProxyInput.GetLocalToken) {
            log.tell(message);
        } else if (message instanceof StreamedCommands || !(message instanceof ProxyInput)) {
            log.tell(inPart(message));
        }
    }

    private Object inPart(Object message) {
        if (message instanceof ReadOnlyRequest read) {
            return new ReadOnlyRequest(read.consistency(), new InPart(part, read.command()));
        } else if (message instanceof TracedCommand traced) {
            return new TracedCommand(inPart(traced.command()), traced.call());
        } else if (message instanceof StreamedCommands run) {
            return new StreamedCommands(
                    run.commands().stream().map(this::inPart).toList(), run.firstTicket(), run.stream());
        }
        return message instanceof MovedCommands.Request request
                ? new MovedCommands.OfPart(part, request)
                : new InPart(part, message);
    }
}
