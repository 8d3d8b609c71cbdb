package org.uitto.entity.internal.routing;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.GroupLayout;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;

/** The access of entity types to the replicated actors of one node or client. A simulation overrides it. Thread-safe. */
public class EntityNode {
    private final ActorSystem<?> system;

    public EntityNode(ActorSystem<?> system) {
        this.system = system;
    }

    public final ActorSystem<?> system() {
        return system;
    }

    public long nanoTime() {
        return System.nanoTime();
    }

    public void schedule(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, task, system.executionContext());
    }

    /** Returns the proxy of a group. */
    public ActorRef<Object> ref(String group) {
        return Raft.get(system).ref(Object.class, group);
    }

    public <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.<Object, T>ask(ref(group), command::apply, timeout, system.scheduler()));
    }

    /** Completes on the thread that delivers the reply. */
    public <T> CompletionStage<T> read(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.direct(
                Raft.get(system).<EntityCommand<?>, T>read(group, consistency, command, timeout));
    }

    /** Like {@link #read}, but completes on the callback dispatcher. */
    public <T> CompletionStage<T> query(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(system, read(group, consistency, command, timeout));
    }

    public CompletionStage<ReadToken> token(String group, Duration timeout) {
        return Raft.get(system).token(group, timeout);
    }

    public void start(ReplicatedActor<?> actor) {
        Raft.get(system).start(actor);
    }

    /** Leaves a group out of this node's status, readiness and metrics until {@code isInUse} completes. */
    public void hideUntil(String group, CompletionStage<?> isInUse) {
        Raft.get(system).operations().hideUntil(group, isInUse);
    }

    public void stop(String group) {
        Raft.get(system).stop(group);
    }

    /** Opens the stored layout of a type, passes it to {@code onRead} if there is one, and returns the means to store later ones. */
    public Consumer<GroupLayout> layoutStore(EntityTypeKey<?> key, Consumer<GroupLayout> onRead) {
        return GroupCountStore.start(system, key, onRead);
    }

    public SplitChecks checks() {
        return Raft.get(system).operations().splitChecks();
    }
}
