package org.uitto.entity.internal.rebuild;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.rebuild.RebuildCommand.Chunk;
import org.uitto.entity.internal.rebuild.RebuildCommand.Export;
import org.uitto.entity.internal.rebuild.RebuildCommand.Inspect;
import org.uitto.entity.internal.rebuild.RebuildCommand.ListEntities;
import org.uitto.entity.internal.rebuild.RebuildCommand.Listing;
import org.uitto.entity.internal.rebuild.RebuildCommand.Rebuild;
import org.uitto.entity.internal.rebuild.RebuildCommand.Repair;
import org.uitto.entity.internal.rebuild.RebuildCommand.RepairReply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Reply;
import org.uitto.entity.internal.rebuild.RebuildCommand.Response;
import org.uitto.entity.internal.rebuild.RebuildCommand.Selection;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.platform.Platform;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/** Sends {@link RebuildCommand}s to the groups that own the entities, and repeats them while they are pending. Thread-safe. */
public final class RebuildClient {
    private static final long MIN_DELAY_MILLIS = 5;
    private static final long MAX_DELAY_MILLIS = 500;
    private static final int MAX_LOGINS = 3;

    private final EntityTypeRouter router;
    private final EntityNode node;
    private final EntityTypeKey<?> key;

    /** Longer than the proxy's own timeout, so that its more specific error arrives first. */
    public final Duration timeout;

    /** That of the last login, which saves a request as long as the same node replies. */
    private volatile String lastToken = "";

    public RebuildClient(EntityTypeRouter router, EntityTypeKey<?> key) {
        this.router = router;
        this.node = router.node();
        this.key = key;
        this.timeout = node.system()
                .settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
    }

    public CompletionStage<Listing> list(int slice, Optional<String> after) {
        return read(slice, replyTo -> new ListEntities<>(slice, after, replyTo));
    }

    /** Completes with a refusal also if the leader rejects the state, for example because of its size. */
    public CompletionStage<Reply> rebuild(String entityId, boolean writes) {
        return poll(() -> router.ask(
                        timeout,
                        (layout, remaining) -> node.<Reply>ask(
                                ownerOf(layout, key.sliceOf(entityId)),
                                replyTo -> new Rebuild<>(entityId, writes, replyTo),
                                remaining)))
                .exceptionallyCompose(
                        failure -> StageFailures.causeOf(failure) instanceof ReplicationException.Rejected rejected
                                        && !(rejected instanceof ReplicationException.UniqueUnavailable)
                                ? completedFuture(Reply.of(Status.REFUSED, String.valueOf(rejected.getMessage())))
                                : CompletableFuture.failedFuture(failure));
    }

    /** Logs in as an operator if the leader asks for it. Fails with an {@link IllegalStateException} for a refusal. */
    public CompletionStage<Reply> inspect(String entityId, Optional<HistoryPosition> from) {
        String refusal = "Cannot show " + key.name() + " \"" + entityId + "\"";
        return askLeader(entityId, from).thenApply(reply -> {
            int errorEnd = reply.text().lastIndexOf(FailedEntityException.SEPARATOR);
            if (reply.status() == Status.REFUSED && errorEnd >= 0) {
                throw new FailedEntityException(
                        key.name() + " " + reply.text().substring(0, errorEnd),
                        reply.text().substring(errorEnd + FailedEntityException.SEPARATOR.length()));
            }
            return accepted(reply, refusal);
        });
    }

    /** Sends a {@link Repair} as an operator. Fails with an {@link IllegalStateException} for a refusal. */
    public CompletionStage<RepairReply> repair(String entityId, Optional<String> json, Optional<String> code) {
        int slice = key.sliceOf(entityId);
        return this.<RepairReply>asOperator(token -> {
                    Function<ActorRef<RepairReply>, EntityCommand<?>> repair =
                            replyTo -> new Repair<>(entityId, json, code, token, replyTo);
                    return code.isEmpty()
                            ? read(slice, repair)
                            : router.ask(
                                    timeout,
                                    (layout, remaining) ->
                                            node.<RepairReply>ask(ownerOf(layout, slice), repair, remaining));
                })
                .thenApply(reply -> accepted(reply, "Cannot repair " + key.name() + " \"" + entityId + "\""));
    }

    /** Logs in as an operator if the leader of one group asks for it. */
    public CompletionStage<?> login() {
        return askLeader("", Optional.empty()); // No entity has this id.
    }

    private CompletionStage<Reply> askLeader(String entityId, Optional<HistoryPosition> from) {
        long readerId = Platform.of(node.system()).randomLong();
        return asOperator(token ->
                read(key.sliceOf(entityId), replyTo -> new Inspect<>(entityId, from, readerId, token, replyTo)));
    }

    /** Returns a whole page of an export, from the leader of the group that {@code groupIn} finds in the layout. */
    CompletionStage<Chunk> export(Function<GroupLayout, String> groupIn, Selection selection) {
        long readerId = Platform.of(node.system()).randomLong();
        return assemble(
                offset -> asOperator(
                        token -> read(groupIn, replyTo -> new Export<>(selection, readerId, offset, token, replyTo))),
                new StringBuilder(),
                0);
    }

    /** Starts again if a chunk is from another page than {@code text}, as after a leader change. */
    private CompletionStage<Chunk> assemble(
            IntFunction<CompletionStage<Chunk>> chunks, StringBuilder text, long pageId) {
        return chunks.apply(text.length()).thenCompose(chunk -> {
            if (accepted(chunk, "Cannot export " + key.name()).pageId() != pageId && !text.isEmpty()) {
                return assemble(chunks, new StringBuilder(), 0);
            }
            return text.append(chunk.text()).length() < chunk.length()
                    ? assemble(chunks, text, chunk.pageId())
                    : completedFuture(chunk.withText(text.toString()));
        });
    }

    public static <R extends Response> R accepted(R reply, String refusal) {
        if (reply.status() == Status.REFUSED) {
            throw new IllegalStateException(refusal + ": " + reply.text());
        }
        return reply;
    }

    /** Sends a request, and again after a login if the node asks for one. */
    public <R extends Response> CompletionStage<R> asOperator(Function<String, CompletionStage<R>> withToken) {
        return asOperator(withToken, lastToken, 0);
    }

    private <R extends Response> CompletionStage<R> asOperator(
            Function<String, CompletionStage<R>> withToken, String token, int loginCount) {
        return poll(() -> withToken.apply(token)).thenCompose(reply -> {
            if (reply.status() != Status.LOGIN_REQUIRED) {
                return completedFuture(reply);
            } else if (loginCount == MAX_LOGINS) {
                throw new IllegalStateException(
                        "The node at " + reply.text()
                                + " shows entities only to operators, and has not accepted the login; see docs/operate/security.md");
            }
            return node.operations()
                    .logins()
                    .token(AddressFromURIString.parse(reply.text()), timeout)
                    .thenCompose(issued -> {
                        lastToken = issued.orElse("");
                        return asOperator(withToken, issued.orElse(""), loginCount + 1);
                    });
        });
    }

    private <T> CompletionStage<T> read(int slice, Function<ActorRef<T>, EntityCommand<?>> command) {
        return read(layout -> ownerOf(layout, slice), command);
    }

    /** A lease read goes to the leader, and its reply never enters the log. */
    private <T> CompletionStage<T> read(
            Function<GroupLayout, String> groupIn, Function<ActorRef<T>, EntityCommand<?>> command) {
        return router.ask(
                timeout,
                (layout, remaining) -> node.query(groupIn.apply(layout), Consistency.lease(), command, remaining));
    }

    String ownerOf(GroupLayout layout, int slice) {
        return GroupLayout.nameOf(key, layout.ownerOf(slice));
    }

    private <R extends Response> CompletionStage<R> poll(Supplier<CompletionStage<R>> request) {
        CompletableFuture<R> result = new CompletableFuture<>();
        poll(request, MIN_DELAY_MILLIS, false, result);
        return result;
    }

    /** Polls write no entries, so their session can expire during a long replay. A pending request is idempotent, and is then repeated. */
    private <R extends Response> void poll(
            Supplier<CompletionStage<R>> request, long delayMillis, boolean wasPending, CompletableFuture<R> result) {
        request.get().whenComplete((reply, failure) -> {
            if (failure == null
                    ? reply.status() == Status.PENDING
                    : failure instanceof ReplicationException.Overloaded
                            || (wasPending
                                    && StageFailures.causeOf(failure) instanceof ReplicationException.UnknownOutcome)) {
                node.schedule(
                        Duration.ofMillis(delayMillis),
                        () -> poll(request, Math.min(MAX_DELAY_MILLIS, delayMillis * 3 / 2), failure == null, result));
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else if (reply.status() == Status.UNAVAILABLE) {
                result.completeExceptionally(new TimeoutException(reply.text()));
            } else {
                result.complete(reply);
            }
        });
    }
}
