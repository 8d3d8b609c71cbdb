package org.uitto.replicated.internal.messaging;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.internal.machine.Route;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;

/**
 * The client's part of erasing an entity's messages from the groups that its own has exchanged messages with.
 *
 * @param name that of the first group of the entity's type
 * @param owners the groups that own or have owned the entity, oldest first
 * @param entityId empty for the status of all erasures in these groups
 * @param remaining the time that is left
 */
public record MessageErasure(
        ActorSystem<?> system,
        Function<String, ActorRef<Object>> proxies,
        String name,
        List<String> owners,
        String entityId,
        Supplier<Duration> remaining) {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    /** A group never forgets the id of an erasure, so the entities of other groups share this many. */
    private static final int ID_COUNT = 4_096;

    static String idInPeers(String name, String entityId) {
        return "\0messages-" + Math.floorMod((name + entityId).hashCode(), ID_COUNT);
    }

    /** Runs after the entity was erased in its group. */
    public CompletionStage<Boolean> run() {
        return peers().thenCompose(peers -> !peers.isErasing()
                ? completedFuture(true)
                : inEachGroup(peers, this::eraseIn)
                        .thenCompose(replies -> replies.contains(false)
                                ? retry()
                                : ask(
                                        owners.getLast(),
                                        replyTo -> new MessageCommand.CopiesErased(entityId, replyTo))));
    }

    private CompletionStage<Boolean> eraseIn(Route route) {
        return ask(route.group(), replyTo -> new MessageCommand.EraseCopies(name, entityId, route.slices(), replyTo));
    }

    private CompletionStage<Boolean> retry() {
        if (remaining.get().compareTo(RETRY_DELAY) <= 0) {
            return failedFuture(new TimeoutException(
                    "Other groups still have messages of entity " + entityId + ". Erase it again."));
        }
        CompletableFuture<Boolean> delay = new CompletableFuture<>();
        system.scheduler().scheduleOnce(RETRY_DELAY, () -> delay.complete(true), system.executionContext());
        return delay.thenCompose(_ -> run());
    }

    /**
     * Adds the members of other groups that may still have messages of the entity to {@code own}.
     *
     * @param statusOf queries an erasure by group and id
     */
    public CompletionStage<ErasureStatus> extend(
            ErasureStatus own, BiFunction<String, Optional<String>, CompletionStage<ErasureStatus>> statusOf) {
        ErasureStatus interrupted = new ErasureStatus(
                true,
                List.of(new ErasureStatus.Outstanding(
                        name,
                        "all",
                        "the erasure has not reached all groups that may have its messages; erase it again")));
        return peers().thenCompose(peers -> peers.isErasing()
                        ? completedFuture(List.of(interrupted))
                        : inEachGroup(
                                peers,
                                route -> statusOf.apply(
                                        route.group(),
                                        Optional.of(idInPeers(name, entityId)).filter(_ -> !entityId.isEmpty()))))
                .thenApply(others -> new ErasureStatus(
                        own.isErased(),
                        Stream.concat(Stream.of(own), others.stream())
                                .flatMap(status -> status.outstanding().stream())
                                .distinct()
                                .toList()));
    }

    private CompletionStage<MessageCommand.Peers> peers() {
        return concat(owners.stream().map(owner -> peersOf(owner).thenApply(peers -> List.of(peers))))
                .thenApply(all -> new MessageCommand.Peers(
                        all.stream()
                                .flatMap(peers -> peers.names().stream())
                                .distinct()
                                .toList(),
                        all.stream().anyMatch(MessageCommand.Peers::isErasing)));
    }

    private CompletionStage<MessageCommand.Peers> peersOf(String owner) {
        return read(owner, replyTo -> new MessageCommand.GetPeers(entityId, replyTo));
    }

    private <T> CompletionStage<List<T>> inEachGroup(
            MessageCommand.Peers peers, Function<Route, CompletionStage<T>> request) {
        return concat(peers.names().stream()
                .map(peer -> read(peer, MessageCommand.GetRoutes::new)
                        .thenCompose(reply -> concat(reply.routes().stream()
                                .map(route -> request.apply(route).thenApply(result -> List.of(result)))))));
    }

    private static <T> CompletionStage<List<T>> concat(Stream<CompletionStage<List<T>>> parts) {
        return parts.reduce(
                completedFuture(List.of()),
                (all, next) -> all.thenCombine(
                        next,
                        (first, second) ->
                                Stream.concat(first.stream(), second.stream()).toList()));
    }

    private <T> CompletionStage<T> read(String group, Function<ActorRef<T>, Object> request) {
        return ask(group, replyTo -> new ReadOnlyRequest(Consistency.linearizable(), request.apply(replyTo)));
    }

    private <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, Object> request) {
        return CompletionStageConverter.of(
                system,
                AskPattern.<Object, T>ask(proxies.apply(group), request::apply, remaining.get(), system.scheduler()));
    }
}
