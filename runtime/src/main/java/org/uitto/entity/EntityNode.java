package org.uitto.entity;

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
import org.uitto.internal.admin.SplitChecks;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;

/** The access of entity types to the replicated actors of one node or client. A simulation overrides it. Thread-safe. */
class EntityNode {
    private final ActorSystem<?> system;

    EntityNode(ActorSystem<?> system) {
        this.system = system;
    }

    final ActorSystem<?> system() {
        return system;
    }

    long nanoTime() {
        return System.nanoTime();
    }

    void schedule(Duration delay, Runnable task) {
        system.scheduler().scheduleOnce(delay, task, system.executionContext());
    }

    /** Returns the proxy of a group. */
    ActorRef<Object> ref(String group) {
        return Raft.get(system).ref(Object.class, group);
    }

    <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.<Object, T>ask(ref(group), command::apply, timeout, system.scheduler()));
    }

    /** Completes on the thread that delivers the reply. */
    <T> CompletionStage<T> read(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.direct(
                Raft.get(system).<EntityCommand<?>, T>read(group, consistency, command, timeout));
    }

    /** Like {@link #read}, but completes on the callback dispatcher. */
    <T> CompletionStage<T> query(
            String group, Consistency consistency, Function<ActorRef<T>, EntityCommand<?>> command, Duration timeout) {
        return CompletionStageConverter.of(system, read(group, consistency, command, timeout));
    }

    CompletionStage<ReadToken> token(String group, Duration timeout) {
        return Raft.get(system).token(group, timeout);
    }

    void start(ReplicatedActor<?> actor) {
        Raft.get(system).start(actor);
    }

    /** Leaves a group out of this node's status, readiness and metrics until {@code isInUse} completes. */
    void hideUntil(String group, CompletionStage<?> isInUse) {
        Raft.get(system).operations().hideUntil(group, isInUse);
    }

    void stop(String group) {
        Raft.get(system).stop(group);
    }

    /** Opens the stored layout of a type, passes it to {@code onRead} if there is one, and returns the means to store later ones. */
    Consumer<GroupLayout> layoutStore(EntityTypeKey<?> key, Consumer<GroupLayout> onRead) {
        return GroupCountStore.start(system, key, onRead);
    }

    SplitChecks checks() {
        return Raft.get(system).operations().splitChecks();
    }
}
