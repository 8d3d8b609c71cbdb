package org.uitto;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.admin.LeaderSearch;
import org.uitto.internal.hosting.TypeLookup;
import org.uitto.log.GroupId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MessageStatus;
import org.uitto.replicated.MessageStatus.Problem;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.machine.CallScheduler;
import org.uitto.replicated.internal.messaging.MessageBacklogs;
import org.uitto.replicated.internal.messaging.MessageCommand;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.tls.internal.operator.OperatorRefusedException;

/**
 * The admin API for the messages of {@code thenSend}. A message is parked in the group of its receiver, and undelivered in that of its
 * sender. The results fail like an {@code ask}. Nodes with {@code uitto.remoting.require-operator-certificate} let only operators discard. Thread-safe.
 *
 * <p>The name of a shared log stands for the types that its leader runs, and the first group of a type that has moved for its present groups. The ids
 * of its problems then start with their group and {@code |}.
 *
 * <p>A log also stands for its scheduled calls. Those that are due or have failed count as its inbox, and the id of each is {@code call:} and its name.
 */
public final class DurableMessages {
    private static final int MAX_LIMIT = 1_000;

    private final ActorSystem<?> system;
    private final Function<String, ActorRef<Object>> proxies;
    private final LeaderSearch search;
    private final TypeLookup lookup;
    private final boolean followsMoves;

    DurableMessages(
            ActorSystem<?> system,
            Function<String, ActorRef<Object>> proxies,
            LeaderSearch search,
            TypeLookup lookup,
            boolean followsMoves) {
        this.followsMoves = followsMoves;
        this.lookup = lookup;
        this.search = search;
        this.system = system;
        this.proxies = proxies;
    }

    /**
     * Returns this API for a caller that names every group itself, so that a first group does not stand for others. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public DurableMessages perGroup() {
        return new DurableMessages(system, proxies, search, lookup, false);
    }

    /** Reads the current backlog of a group, without its problems. */
    public CompletionStage<MessageStatus> status(String group, Duration timeout) {
        return statusOf(
                group,
                0,
                timeout,
                replyTo -> new ReadOnlyRequest(Consistency.linearizable(), new MessageCommand.GetStatus(0, replyTo)));
    }

    /**
     * Returns the backlog of a group with its problems.
     *
     * @param limit the maximum number of problems of each kind, from 1 to 1,000
     */
    public CompletionStage<MessageStatus> list(String group, int limit, Duration timeout) {
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("The limit must be from 1 to " + MAX_LIMIT + ", but is " + limit);
        }
        return statusOf(group, limit, timeout, replyTo -> new MessageCommand.GetStatus(limit, replyTo));
    }

    private CompletionStage<MessageStatus> statusOf(
            String group, int limit, Duration timeout, Function<ActorRef<MessageStatus>, Object> request) {
        return forParts(
                group,
                timeout,
                part -> ask(part, request, timeout),
                log -> scheduledCalls(log, limit, timeout),
                parts -> sum(parts, limit));
    }

    /**
     * Reads the backlog of the scheduled calls of a shared log, without the messages of its types. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<MessageStatus> scheduledCalls(String log, int limit, Duration timeout) {
        return this.<MessageStatus>ask(
                        log,
                        replyTo -> new ReadOnlyRequest(
                                Consistency.linearizable(), new MessageCommand.GetStatus(limit, replyTo)),
                        timeout)
                // Uitto 0.8 rejects the request without a code.
                .exceptionallyCompose(failure -> ErrorCode.of(StageFailures.causeOf(failure)) == ErrorCode.OTHER
                        ? CompletableFuture.completedFuture(MessageStatus.NONE)
                        : CompletableFuture.failedFuture(failure));
    }

    private static MessageStatus sum(Map<String, MessageStatus> parts, int limit) {
        List<Problem> problems = new ArrayList<>();
        Map<MessageStatus.Kind, Integer> counts = new EnumMap<>(MessageStatus.Kind.class);
        parts.forEach((part, status) -> status.problems().forEach(problem -> {
            if (counts.merge(problem.kind(), 1, Integer::sum) <= limit) {
                problems.add(new Problem(
                        part.startsWith(SharedLog.PREFIX) ? problem.id() : InPart.keyOf(part, problem.id()),
                        problem.kind(),
                        problem.sender(),
                        problem.receiver(),
                        problem.messageClass(),
                        problem.error()));
            }
        }));
        Collection<MessageStatus> all = parts.values();
        return new MessageStatus(
                all.stream().mapToInt(MessageStatus::outboxCount).sum(),
                all.stream().mapToInt(MessageStatus::inboxCount).sum(),
                all.stream().mapToInt(MessageStatus::parkedCount).sum(),
                all.stream().mapToInt(MessageStatus::gapCount).sum(),
                all.stream()
                        .map(MessageStatus::oldestAge)
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO),
                all.stream().anyMatch(MessageStatus::hasEverSent),
                problems);
    }

    /** Sends a request to a group or, if that is a shared log, to each of its parts and to its scheduled calls. An actor may have such a name too. */
    private <T> CompletionStage<T> forParts(
            String group,
            Duration timeout,
            Function<String, CompletionStage<T>> request,
            Function<String, CompletionStage<T>> requestOfCalls,
            Function<Map<String, T>, T> combine) {
        if (followsMoves
                && SliceOwners.typeOf(group).map(SliceOwners::firstGroupOf).equals(Optional.of(group))) {
            T nothing = combine.apply(Map.of());
            return request.apply(group)
                    .thenCompose(own -> !own.equals(nothing)
                            ? CompletableFuture.completedFuture(own)
                            : ownersAfterMove(group, timeout).thenCompose(owners -> forEach(owners, request, combine)));
        } else if (!group.startsWith(SharedLog.PREFIX)) {
            return request.apply(group);
        }
        return search.parts(new GroupId(group), timeout).thenCompose(parts -> {
            if (parts.isEmpty()) {
                return request.apply(group);
            }
            return forEach(
                    Stream.concat(
                                    Stream.of(group),
                                    parts.stream()
                                            .filter(part -> part.state() == PartStatus.State.RUNNING
                                                    || part.state() == PartStatus.State.STARTING)
                                            .map(PartStatus::group))
                            .toList(),
                    each -> (each.equals(group) ? requestOfCalls : request).apply(each),
                    combine);
        });
    }

    private static <T> CompletionStage<T> forEach(
            List<String> groups, Function<String, CompletionStage<T>> request, Function<Map<String, T>, T> combine) {
        return StageResults.byKey(groups, request).thenApply(results -> combine.apply(new TreeMap<>(results)));
    }

    /** Returns the groups that have the entities of a type; none unless a move has vacated its first group. */
    private CompletionStage<List<String>> ownersAfterMove(String first, Duration timeout) {
        return this.<MessageCommand.Routes>ask(
                        first,
                        replyTo ->
                                new ReadOnlyRequest(Consistency.linearizable(), new MessageCommand.GetRoutes(replyTo)),
                        timeout)
                .thenApply(reply -> reply.routes().stream()
                        .filter(route -> !route.slices().isEmpty())
                        .map(route -> route.group())
                        .toList())
                .thenApply(owners -> owners.contains(first) ? List.of() : owners);
    }

    private CompletionStage<Optional<String>> operatorToken(String group, Duration timeout) {
        return lookup.onGroupOf(new GroupId(group), holder -> search.operatorToken(holder, timeout));
    }

    /**
     * Reads the payload and the text of a message, as an operator. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<Pair<byte[], String>> content(String group, String id, Duration timeout) {
        return operatorToken(group, timeout)
                .thenCompose(token -> this.<MessageCommand.Content>ask(
                        group,
                        replyTo -> new ReadOnlyRequest(
                                Consistency.lease(), new MessageCommand.GetContent(id, token.orElse(""), replyTo)),
                        timeout))
                .thenApply(content -> Pair.create(content.payload(), content.text()));
    }

    /** Gives a parked message new attempts. Returns 1, or 0 if the inbox has no message with this {@link MessageStatus.Problem#id}. */
    public CompletionStage<Integer> retry(String group, String id, Duration timeout) {
        return resolve(group, Optional.of(id), false, timeout);
    }

    /** Retries the parked messages of a group, about 100,000 at most with the default size limits, and returns their number. */
    public CompletionStage<Integer> retryParked(String group, Duration timeout) {
        return resolve(group, Optional.empty(), false, timeout);
    }

    /**
     * Removes a message, or the report of a gap. Returns 1, or 0 if there is no such {@link MessageStatus.Problem#id}. An undelivered message
     * still takes effect if only its acknowledgement was lost.
     */
    public CompletionStage<Integer> discard(String group, String id, Duration timeout) {
        return resolve(group, Optional.of(id), true, timeout);
    }

    /** Removes the parked messages of a group, about 100,000 at most with the default size limits, and returns their number. */
    public CompletionStage<Integer> discardParked(String group, Duration timeout) {
        return resolve(group, Optional.empty(), true, timeout);
    }

    /** Returns the backlogs of the groups that this node leads, by name and without problems. */
    public Map<String, MessageStatus> local() {
        return MessageBacklogs.in(system);
    }

    private CompletionStage<Integer> resolve(String group, Optional<String> id, boolean discards, Duration timeout) {
        return forParts(
                group,
                timeout,
                part -> {
                    String prefix = part.equals(group) ? "" : InPart.keyOf(part, "");
                    return id.orElse(prefix).startsWith(prefix)
                            ? resolveIn(part, id.map(own -> own.substring(prefix.length())), discards, timeout)
                            : CompletableFuture.completedFuture(0);
                },
                log -> resolveCalls(log, id, discards, timeout),
                counts -> counts.values().stream().mapToInt(Integer::intValue).sum());
    }

    private CompletionStage<Integer> resolveCalls(String log, Optional<String> id, boolean discards, Duration timeout) {
        if (id.isEmpty()) {
            return scheduledCalls(log, 0, timeout)
                    .thenCompose(status -> resolveParkedCalls(log, status.parkedCount(), 0, discards, timeout));
        }
        return id.get().startsWith(CallScheduler.ID_PREFIX) || id.get().equals(CallScheduler.ALL_IDS)
                ? resolveIn(log, id, discards, timeout)
                : CompletableFuture.completedFuture(0);
    }

    /** Each request changes one page. A retried call may be parked again meanwhile, so {@code parkedCount} bounds them. */
    private CompletionStage<Integer> resolveParkedCalls(
            String log, int parkedCount, int doneCount, boolean discards, Duration timeout) {
        return doneCount >= parkedCount
                ? CompletableFuture.completedFuture(doneCount)
                : resolveIn(log, Optional.empty(), discards, timeout)
                        .thenCompose(count -> resolveParkedCalls(
                                log, count == 0 ? 0 : parkedCount, doneCount + count, discards, timeout));
    }

    private CompletionStage<Integer> resolveIn(String group, Optional<String> id, boolean discards, Duration timeout) {
        CompletionStage<Optional<String>> login =
                discards ? operatorToken(group, timeout) : CompletableFuture.completedFuture(Optional.empty());
        return login.exceptionally(failure -> {
                    throw new ReplicationException.Rejected(OperatorRefusedException.reasonIn(failure)
                                    .orElse("The leader of " + group + " has not replied to the operator's login")
                            + ".");
                })
                .thenCompose(token -> ask(
                        group,
                        replyTo -> token.isPresent()
                                ? new MessageCommand.Discard(id, token.get(), replyTo)
                                : new MessageCommand.RetryOrDiscard(id, discards, replyTo),
                        timeout));
    }

    private <T> CompletionStage<T> ask(String group, Function<ActorRef<T>, Object> request, Duration timeout) {
        return CompletionStageConverter.of(
                system, AskPattern.<Object, T>ask(proxies.apply(group), request::apply, timeout, system.scheduler()));
    }

    ActorRef<Object> proxyOf(GroupId group) {
        return proxies.apply(group.value());
    }
}
