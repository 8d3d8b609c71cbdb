package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.rebuild.RebuildCommand.RepairReply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;

/** Repairs an entity of a settled cluster and its {@link ReferenceModel}, and undoes the repair with a second one; or deletes both. */
record RepairChecker(EntityCluster cluster, String entityId, ReferenceModel model) {
    private static final String ALARM = "\"alarm\":";
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(5);

    /** Passes the model's state after each repair to {@code comparison}. */
    void check(Consumer<View> comparison) {
        Action read = Action.of(Kind.GET, 0);
        long sum = model.view(read).sum();
        String field = "\"sum\":";
        String json = inspect();
        if (!json.contains(field + sum)) {
            return; // The entity does not exist, or a release has changed the field.
        }
        for (long repaired : new long[] {sum + 1, sum}) {
            Optional<String> edited = Optional.of(json.replace(field + sum, field + repaired));
            HistoryChecker.requireEqual("A repair was not committed", Status.CHANGED, commit(edited), entityId);
            model.repair(repaired);
            comparison.accept(model.view(read));
        }
        cluster.count("PROGRAM: REPAIR");
    }

    /** Gives the entity a repeating timer, corrects its interval, and removes it after the first deadline. It must not have fired. */
    void checkTimer(Consumer<View> comparison) {
        String json = inspect();
        if (!json.contains(ALARM + 0)) {
            return; // As above.
        }
        for (long alarm :
                new long[] {-SHORT_INTERVAL.toMillis(), -Duration.ofDays(1).toMillis()}) {
            commit(Optional.of(json.replace(ALARM + 0, ALARM + alarm)));
        }
        cluster.world().runFor(SHORT_INTERVAL.plusSeconds(1));
        String later = inspect().replaceFirst(ALARM + "-\\d++", ALARM + 0);
        commit(Optional.of(later));
        comparison.accept(model.view(Action.of(Kind.GET, 0)));
        cluster.count("PROGRAM: REPAIRED_TIMER");
    }

    private String inspect() {
        return cluster.retry("An inspection keeps failing", () -> client().inspect(entityId, Optional.empty()))
                .text();
    }

    static CompletionStage<RepairReply> previewAndCommit(RebuildClient client, String entityId, Optional<String> json) {
        return client.repair(entityId, json, Optional.empty())
                .thenCompose(preview -> client.repair(entityId, json, Optional.of(preview.code())));
    }

    /** Deletes the entity as an operator, and passes the model's state to {@code comparison}. */
    void delete(Consumer<View> comparison) {
        Action read = Action.of(Kind.GET, 0);
        if (model.view(read).sum() == 0) {
            return; // The entity has no events.
        }
        HistoryChecker.requireEqual("A deletion was not committed", Status.CHANGED, commit(Optional.empty()), entityId);
        model.delete();
        comparison.accept(model.view(read));
        HistoryChecker.requireEqual(
                "A deleted entity still exists", Status.REFUSED, commit(Optional.empty()), entityId);
        cluster.count("PROGRAM: OPERATOR_DELETE");
    }

    private Status commit(Optional<String> json) {
        return cluster.retry(
                "A repair keeps failing",
                () -> previewAndCommit(client(), entityId, json)
                        .thenApply(RepairReply::status)
                        .exceptionallyCompose(failure -> failure.toString().endsWith("it does not exist")
                                ? CompletableFuture.completedFuture(Status.REFUSED)
                                : CompletableFuture.failedFuture(failure)));
    }

    private RebuildClient client() {
        return cluster.commands().process().entities().repairs();
    }
}
