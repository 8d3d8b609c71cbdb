package org.uitto.laboratory.simulate.cluster;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.ShardingEnvelope;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** A running node or client, and its access to the entity type. */
record EntityProcess(SimulatedProcess process, SimulatedEntityType<HashChain.Command> entities) {
    /** Asks an entity. The timeout is much longer than the proxy's own, so that only a command without any outcome reaches it. */
    <T> CompletionStage<T> ask(String entityId, Function<ActorRef<T>, HashChain.Command> command) {
        return CompletionStageConverter.of(
                process.system(),
                AskPattern.<EntityCommand<HashChain.Command>, T>ask(
                        entities.ref(),
                        replyTo -> new ShardingEnvelope<>(entityId, command.apply(replyTo)),
                        SplitClients.TIMEOUT,
                        process.system().scheduler()));
    }
}
