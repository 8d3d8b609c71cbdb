package org.uitto.entity.internal.actor;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.OneForOneStrategy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.SupervisorStrategy;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.internal.adapter.ActorAdapter;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.japi.pf.DeciderBuilder;
import org.jspecify.annotations.Nullable;

/** The Pekko actor of an {@link EntityActor}. It owns the children and the watches, and forwards all that it receives. */
final class ForwardingActor extends AbstractActor {
    record Watch(ActorRef actor, boolean isOn) implements NoSerializationVerificationNeeded {}

    private final Consumer<Object> mailbox;
    private final Map<ActorRef, Throwable> failures = new HashMap<>();
    private @Nullable RemoteWatcher remote;

    private ForwardingActor(Consumer<Object> mailbox) {
        this.mailbox = mailbox;
    }

    static Props props(Consumer<Object> mailbox) {
        return Props.create(ForwardingActor.class, () -> new ForwardingActor(mailbox));
    }

    /** Stops a child that fails, as a typed parent does. */
    @Override
    public SupervisorStrategy supervisorStrategy() {
        return new OneForOneStrategy(DeciderBuilder.matchAny(failure -> {
                    failures.put(
                            getSender(),
                            failure instanceof ActorAdapter.TypedActorFailedException typed ? typed.cause() : failure);
                    getContext().watch(getSender());
                    return SupervisorStrategy.stop();
                })
                .build());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Watch.class, this::onWatch)
                .match(Terminated.class, terminated -> onTerminated(terminated.actor()))
                .match(RemoteWatcher.Poll.class, _ -> remote().poll())
                .match(ActorIdentity.class, RemoteWatcher::isReply, reply -> remote().onReply(reply))
                .matchAny(mailbox::accept)
                .build();
    }

    private RemoteWatcher remote() {
        if (remote == null) {
            remote = new RemoteWatcher(getContext(), this::onTerminated);
        }
        return remote;
    }

    private void onWatch(Watch watch) {
        if (RemoteWatcher.isNeededFor(watch.actor(), getContext().getSystem())) {
            if (watch.isOn()) {
                remote().watch(watch.actor());
            } else {
                remote().unwatch(watch.actor());
            }
        } else if (watch.isOn()) {
            getContext().watch(watch.actor());
        } else if (!failures.containsKey(watch.actor())) {
            getContext().unwatch(watch.actor());
        }
    }

    private void onTerminated(ActorRef actor) {
        Throwable cause = failures.remove(actor);
        mailbox.accept(
                cause == null
                        ? new org.apache.pekko.actor.typed.Terminated(Adapter.toTyped(actor))
                        : new ChildFailed(Adapter.toTyped(actor), cause));
    }
}
