package org.uitto.testkit.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.testkit.entity.Wallet.KEY;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.ClusterSharding;
import org.uitto.replicated.ReadToken;
import org.uitto.testkit.entity.Wallet.Add;
import org.uitto.testkit.entity.Wallet.Lock;

/** A client's command is stashed, and released by a node. Its reply bypasses the client's proxy. */
@Tag("thorough")
class DirectReplyTokenTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static ClusterSharding sharding(EntityRun run) {
        return ClusterSharding.get(run.cluster().system().system());
    }

    private static <T> T onNode(EntityRun run, Supplier<CompletionStage<T>> request) {
        CompletableFuture<CompletionStage<T>> started = new CompletableFuture<>();
        run.cluster().world().node(run.cluster().nodes().getFirst()).execute(() -> started.complete(request.get()));
        return run.await(started.thenCompose(stage -> stage));
    }

    private static void lock(EntityRun run) {
        run.<Wallet.Command, Long>ask(KEY, "a", replyTo -> new Lock(true, replyTo));
    }

    /** Returns the token of the node, which covers the entry before that of the released command. */
    private static ReadToken unlockOnNode(EntityRun run) {
        onNode(run, () -> run.entityRefFor(KEY, "a").<Long>ask(replyTo -> new Lock(false, replyTo), TIMEOUT));
        return onNode(run, () -> sharding(run).token(KEY, TIMEOUT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTokenOfATypeCoversIt(boolean isSplit) {
        Wallet.kit("").replay("1", run -> {
            lock(run);
            CompletionStage<Long> reply = run.entityRefFor(KEY, "a").ask(replyTo -> new Add(5, replyTo), TIMEOUT);
            run.runFor(Duration.ofSeconds(1));
            run.await(sharding(run).token(KEY, TIMEOUT));
            if (isSplit) {
                onNode(run, () -> run.split(KEY, KEY.sliceOf("a")));
            }
            int group = isSplit ? 1 : 0;

            ReadToken unlocked = unlockOnNode(run).of(group);
            assertEquals(5, run.await(reply));

            assertTrue(run.await(sharding(run).token(KEY, TIMEOUT)).of(group).index() >= unlocked.index());
        });
    }

    @Test
    void theTokenOfAGroupCoversAReplyToAnActor() {
        Wallet.kit("").replay("1", run -> {
            CompletableFuture<Long> reply = new CompletableFuture<>();
            ActorRef<Long> actor = run.cluster()
                    .client()
                    .environment()
                    .spawn(
                            Behaviors.<Long>receiveMessage(balance -> {
                                reply.complete(balance);
                                return Behaviors.same();
                            }),
                            "caller",
                            Props.empty());
            lock(run);
            run.entityRefFor(KEY, "a").tell(new Add(5, actor));
            run.runFor(Duration.ofSeconds(1));
            run.await(run.cluster().client().token(KEY.group(), TIMEOUT));

            ReadToken unlocked = unlockOnNode(run);
            assertEquals(5, run.await(reply));

            assertTrue(run.await(run.cluster().client().token(KEY.group(), TIMEOUT))
                            .index()
                    >= unlocked.index());
        });
    }

    @Test
    void aTokenNeedsNoLeaderOnceItCoversEveryReply() {
        Wallet.kit("").replay("1", run -> {
            lock(run);
            CompletionStage<Long> reply = run.entityRefFor(KEY, "a").ask(replyTo -> new Add(5, replyTo), TIMEOUT);
            run.runFor(Duration.ofSeconds(1));
            unlockOnNode(run);
            run.await(reply);
            run.await(run.cluster().client().token(KEY.group(), TIMEOUT));
            ReadToken token = run.await(sharding(run).token(KEY, TIMEOUT));

            run.cluster()
                    .nodes()
                    .forEach(node -> run.cluster().world().node(node).kill());

            assertEquals(token, run.await(sharding(run).token(KEY, TIMEOUT)));
            assertEquals(token, run.await(run.cluster().client().token(KEY.group(), TIMEOUT)));
            run.cluster().nodes().forEach(run.cluster()::restart);
        });
    }
}
