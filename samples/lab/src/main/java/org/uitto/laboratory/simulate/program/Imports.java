package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.OldEvent;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.storage.ImportedState;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.EntityProcess;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.Program.Style;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Change;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.State;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;

/** Imports entities into a running cluster. */
record Imports(Program program, EntityCluster cluster, ProgramRequests client, SeededRandom random) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Sends two batches as {@code EntityImport} does, to a new entity for which the client's commands compete. */
    CompletionStage<?> importEntity() {
        String entityId = "imported" + client.entityIds.size();
        client.entityIds.add(entityId);
        List<Request> requests = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Kind kind = program.has(Feature.DURABLE_TIMERS) && random.chance(0.3) ? Kind.SET_ALARM : Kind.ADD;
            Action action = client.generator.next(kind, cluster.nowMillis());
            requests.add(new Request(entityId, action, cluster.world().nowNanos(), ""));
        }
        client.requests.addAll(requests);

        return importBatch(requests, 0, 2).thenCompose(_ -> importBatch(requests, 2, 4));
    }

    private CompletionStage<?> importBatch(List<Request> requests, int from, int to) {
        String entityId = requests.getFirst().entityId;
        EntityProcess operator = cluster.commands().process();
        ActorSystem<?> system = operator.process().system();
        Cart cart = new Cart(program, Release.of(system), entityId, system.ignoreRef(), () -> false, null);
        List<OldEvent> events = new ArrayList<>();
        State state = cart.emptyState();
        for (Request request : requests) {
            List<Change> changes = Cart.changesOf(state, request.action);
            state = cart.applyToCopy(state, changes);
            // The importer wraps an event of another serializer in this way.
            Object event = program.style() == Style.DURABLE_STATE
                    ? new ImportedState(state)
                    : new EntityEvent.Happened(entityId, changes.getFirst()).numbered();
            events.add(new OldEvent(events.size() + 1, List.of(event)));
        }
        Supplier<CompletionStage<ImportAnswer>> send = () -> operator.entities()
                .layout(TIMEOUT)
                .thenCompose(layout -> {
                    String owner = GroupLayout.nameOf(Cart.KEY, layout.ownerOf(Cart.KEY.sliceOf(entityId)));
                    return CompletionStageConverter.direct(AskPattern.<Object, ImportAnswer>ask(
                            operator.process().raft().ref(Object.class, owner),
                            replyTo -> new EntityCommand.Import<>(
                                    entityId, "Cart|", from, events.subList(from, to), to == events.size(), replyTo),
                            TIMEOUT,
                            system.scheduler()));
                })
                .exceptionallyCompose(
                        failure -> StageFailures.causeOf(failure) instanceof ReplicationException.DuplicateKey
                                ? CompletableFuture.completedFuture(new ImportAnswer(0, Optional.empty()))
                                : CompletableFuture.failedFuture(failure));
        return cluster.retryAsync("An import keeps failing", send).thenAccept(answer -> {
            if (answer.upTo() >= to) {
                requests.subList(from, to)
                        .forEach(request ->
                                request.repliedNanos = cluster.world().nowNanos());
            }
        });
    }
}
