package org.uitto.laboratory.simulate.program;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    /** Passes the model's state after each repair to {@code comparison}. */
    void check(Consumer<View> comparison) {
        Action read = Action.of(Kind.GET, 0);
        long sum = model.view(read).sum();
        String field = "\"sum\":";
        String json = cluster.retry("An inspection keeps failing", () -> client().inspect(entityId, Optional.empty()))
                .text();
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
                () -> client().repair(entityId, json, Optional.empty())
                        .thenCompose(preview -> client().repair(entityId, json, Optional.of(preview.code())))
                        .thenApply(RepairReply::status)
                        .exceptionallyCompose(failure -> failure.toString().endsWith("it does not exist")
                                ? CompletableFuture.completedFuture(Status.REFUSED)
                                : CompletableFuture.failedFuture(failure)));
    }

    private RebuildClient client() {
        return cluster.commands().process().entities().repairs();
    }
}
