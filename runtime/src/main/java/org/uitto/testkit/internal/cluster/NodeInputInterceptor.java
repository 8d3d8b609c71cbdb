package org.uitto.testkit.internal.cluster;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.role.internal.RaftInput;
import org.uitto.testkit.internal.invariants.NodeObserver;
import org.uitto.testkit.internal.support.LogSilencer;

/** Passes each input of a node to its observer, just before the node handles it. */
public final class NodeInputInterceptor extends BehaviorInterceptor<RaftInput, RaftInput> {
    private final NodeObserver observer;

    private NodeInputInterceptor(NodeObserver observer) {
        super(RaftInput.class);
        this.observer = observer;
    }

    /** Returns {@code node} with this interceptor. */
    public static Behavior<RaftInput> watched(Behavior<RaftInput> node, NodeObserver observer) {
        return Behaviors.intercept(() -> new NodeInputInterceptor(observer), node);
    }

    @Override
    public Behavior<RaftInput> aroundStart(TypedActorContext<RaftInput> context, PreStartTarget<RaftInput> target) {
        Behavior<RaftInput> started = target.start(context);
        LogSilencer.mute(context.asJava()); // A node sets its logger name at startup, which recreates the logger.
        return started;
    }

    @Override
    public Behavior<RaftInput> aroundReceive(
            TypedActorContext<RaftInput> context, RaftInput input, ReceiveTarget<RaftInput> target) {
        observer.onInput(input);
        return target.apply(context, input);
    }
}
