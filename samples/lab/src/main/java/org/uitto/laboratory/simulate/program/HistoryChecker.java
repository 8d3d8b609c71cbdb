package org.uitto.laboratory.simulate.program;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.program.Program.Feature;
import org.uitto.laboratory.simulate.program.ReferenceModel.Event;
import org.uitto.laboratory.simulate.program.ReferenceModel.Message;
import org.uitto.laboratory.simulate.program.ReferenceModel.Outcome;
import org.uitto.laboratory.simulate.program.Values.Action;
import org.uitto.laboratory.simulate.program.Values.Entry;
import org.uitto.laboratory.simulate.program.Values.Kind;
import org.uitto.laboratory.simulate.program.Values.View;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * Compares a finished run with the {@link ReferenceModel}. The event stream supplies only the order in which each entity handled its commands. The model
 * then gives the events, replies, messages and states, and accepted work must be among them exactly once and in its sender's order.
 */
final class HistoryChecker {
    private static final Action READ = Action.of(Kind.GET, 0);

    private final Program program;
    private final boolean isFailureFree;
    private final List<Request> requests;
    private final Set<String> deleted;
    private final Map<String, Long> erasedNanos;
    private final Map<Long, List<Request>> byId;

    /** All states of each entity, and the index of the state that each request produced. */
    private final Map<String, List<View>> states = new HashMap<>();

    /** The model of each entity after its last event. */
    final Map<String, ReferenceModel> models = new TreeMap<>();

    private final Map<Request, Integer> positions = new HashMap<>();

    /** A command or a deletion. It has no request if a timer or a message has caused it. */
    record Handled(Optional<Request> request, View stateAfter) {}

    /** The commands and deletions, by the object that is their first event in the stream. */
    final IdentityHashMap<EntityEvent, Handled> byFirstEvent = new IdentityHashMap<>();

    /** The entities that were stopped or deleted, which drops their stash. */
    private final Set<String> stopped = new HashSet<>();

    /** The messages by sender and receiver. */
    private final Map<String, List<Message>> sent = new TreeMap<>();

    private final Map<String, List<Message>> received = new TreeMap<>();

    HistoryChecker(
            Program program,
            boolean isFailureFree,
            List<Request> requests,
            Set<String> deleted,
            Map<String, Long> erasedNanos) {
        this.program = program;
        this.isFailureFree = isFailureFree;
        this.requests = requests;
        this.deleted = deleted;
        this.erasedNanos = erasedNanos;
        this.byId = requests.stream().collect(Collectors.groupingBy(request -> request.action.id()));
    }

    /** Throws an {@link AssertionError} unless the complete stream, the final states and the client's outcomes are those of the model. */
    void check(List<EntityEvent> stream, Map<String, View> finalStates) {
        finalStates.forEach((entityId, state) -> {
            ReferenceModel model = replay(
                    entityId,
                    stream.stream()
                            .filter(event -> event.entityId().equals(entityId))
                            .toList());
            requireEqual("The final state is wrong", model.view(Action.of(Kind.GET, state.id())), state, entityId);
        });
        received.keySet().forEach(channel -> sent.putIfAbsent(channel, List.of()));
        for (String channel : sent.keySet()) {
            requireEqual(
                    "Messages were lost, repeated, changed or reordered",
                    sent.getOrDefault(channel, List.of()),
                    received.getOrDefault(channel, List.of()),
                    channel);
        }
        for (Request request : requests) {
            request.failures.forEach(failure ->
                    require(isAllowed(request, failure), "A command failed", request, ErrorCode.of(failure)));
            if (!mayBeGone(request)) {
                checkOutcome(request);
            }
        }
    }

    private ReferenceModel replay(String entityId, List<EntityEvent> events) {
        ReferenceModel model = new ReferenceModel(program, entityId);
        List<View> history = new ArrayList<>(List.of(model.view(READ)));
        states.put(entityId, history);
        models.put(entityId, model);
        Map<String, Request> latestBySender = new HashMap<>();
        for (int next = 0; next < events.size(); history.add(model.view(READ))) {
            if (events.get(next) instanceof Happened happened) {
                Entry entry = entryOf(happened.event());
                Action action = actionOf(entityId, entry, model);
                require(!model.stashes(action.kind()), "A paused entity handled a command", entityId, entry);
                Outcome outcome = model.handle(action);
                for (Event expected : outcome.events()) {
                    require(next < events.size(), "An event is missing", entityId, expected);
                    requireEqual("An event is wrong", expected, eventOf(events.get(next++)), entityId);
                }
                outcome.message().ifPresent(message -> record(sent, message));
                onHandled(entityId, action, outcome, history.size(), latestBySender);
                boolean isRequested =
                        !List.of(Kind.RING, Kind.RECEIVE, Kind.ACKNOWLEDGE).contains(action.kind());
                byFirstEvent.put(
                        happened,
                        new Handled(
                                isRequested
                                        ? Optional.of(requestOf(action.id(), Values.digestOf(action.items())))
                                        : Optional.empty(),
                                model.view(READ)));
            } else if (events.get(next++) instanceof EntityEvent.Deleted) {
                boolean isRequested = deleted.contains(entityId) || erasedNanos.containsKey(entityId);
                require(isRequested, "An entity was deleted without a request", entityId);
                model.delete();
                byFirstEvent.put(events.get(next - 1), new Handled(Optional.empty(), model.view(READ)));
            }
        }
        return model;
    }

    /** Returns the summary of an event or a durable state, in its stored form or not. */
    static Entry entryOf(Object event) {
        if (event instanceof Values.State state) {
            return state.last();
        }
        return (event instanceof Values.AdaptedChange adapted ? adapted.change() : (Values.Change) event).entry();
    }

    private static Object eventOf(EntityEvent event) {
        return event instanceof Happened happened ? new Event(happened.sequenceNr(), entryOf(happened.event())) : event;
    }

    /** Returns the command that an event names. The content of a message is taken from the event, and later compared with what was sent. */
    private Action actionOf(String entityId, Entry entry, ReferenceModel model) {
        if (entry.kind() == Kind.RING) {
            require(model.mayRing(entry.id()), "A timer fired twice, or after its removal", entityId, entry);
            return Action.of(Kind.RING, entry.id());
        }
        Request cause = requestOf(entry.id(), entry.digest());
        if (entry.kind() == Kind.RECEIVE || entry.kind() == Kind.ACKNOWLEDGE) {
            String sender = entry.kind() == Kind.RECEIVE ? cause.entityId : cause.action.peer();
            record(received, new Message(sender, entityId, entry.kind(), entry.id(), entry.digest()));
            return new Action(entry.kind(), entry.id(), 0, false, sender, List.of(entry.digest()), "");
        }
        require(cause.entityId.equals(entityId), "A command reached another entity", entityId, cause);
        return cause.action;
    }

    /** Commands that share a key have the same id, and differ in their items. */
    Request requestOf(long id, long digest) {
        List<Request> candidates = Objects.requireNonNull(byId.get(id), "An event has no command");
        Request last = candidates.getLast();
        return Values.digestOf(last.action.items()) == digest ? last : candidates.getFirst();
    }

    private void record(Map<String, List<Message>> messages, Message message) {
        if (!mayLackMessages(requestOf(message.id(), 0))) {
            String channel = message.sender() + " to " + message.receiver();
            messages.computeIfAbsent(channel, _ -> new ArrayList<>()).add(message);
        }
    }

    private void onHandled(
            String entityId, Action action, Outcome outcome, int position, Map<String, Request> latestBySender) {
        if (action.kind() == Kind.RING || action.kind() == Kind.ACKNOWLEDGE) {
            return;
        }
        Request request = requestOf(action.id(), Values.digestOf(action.items()));
        if (action.kind() == Kind.RECEIVE) {
            List<View> replies = request.messageReplies;
            boolean isRight = replies.equals(List.of(outcome.reply())) || (replies.isEmpty() && !isFailureFree);
            require(
                    isRight || mayLackMessages(request) || request.mayRepeatMessages,
                    "The reply to a message is wrong",
                    outcome.reply(),
                    replies);
            return;
        }
        boolean isFirst = byId.getOrDefault(action.id(), List.of()).stream().noneMatch(positions::containsKey);
        require(isFirst, "A command or a key took effect twice", request);
        // A restore can bring back a stashed command that was refused after the backup.
        require(!request.isDenied() || request.mayBeUndone, "A command that was refused took effect", request);
        positions.put(request, position);
        if (action.stops() || action.kind() == Kind.CLOSE) {
            stopped.add(entityId);
        }
        if (!mayBeGone(request)) {
            request.replies.forEach(
                    reply -> requireEqual("A reply is wrong", StatusReply.success(outcome.reply()), reply, request));
        }
        // RESUME overtakes the stash, and DEFER waits for its timer. A repeat has a later place in the order.
        if (request.transaction != null) {
            // It follows the earlier commands of its sender. Later ones may overtake it while it looks for its log or
            // its key.
            if (request.transaction.callCount == 1 && !request.transaction.isRun && action.kind() != Kind.RESUME) {
                latestBySender.merge(
                        request.sender,
                        request,
                        (one, other) -> requests.indexOf(one) > requests.indexOf(other) ? one : other);
            }
        } else if (request.attemptCount == 1 && action.kind() != Kind.RESUME && action.kind() != Kind.DEFER) {
            Request previous = latestBySender.put(request.sender, request);
            boolean isInOrder = previous == null || requests.indexOf(previous) < requests.indexOf(request);
            require(isInOrder, "A command was overtaken", request, String.valueOf(previous));
        }
    }

    private void checkOutcome(Request request) {
        Kind kind = request.action.kind();
        if (kind == Kind.GET) {
            request.view()
                    .ifPresent(view -> require(
                            statesSince(request).contains(withoutId(view)), "A read is stale or wrong", request));
        } else if (!ReferenceModel.persists(kind)) {
            checkRefusal(request);
        } else if (!positions.containsKey(request)) {
            require(!request.isConfirmed(), "A confirmed command has no effect", request);
            // An actor's timer ends with its activation.
            boolean mayFail = kind == Kind.DEFER || request.sharesKey || mayDropStash(request);
            if (!mayFail && request.hasTimedOut()) {
                // The error of a stashed command is sent at most once.
                boolean mayBeDuplicate = kind == Kind.ADD && program.has(Feature.UNIQUE);
                boolean mayBeRejected = mayBeDuplicate || breaksView(request);
                require(program.has(Feature.STASH) && mayBeRejected, "An accepted command has no effect", request);
                request.hasLostRejection = !breaksView(request);
            }
        }
    }

    private void checkRefusal(Request request) {
        require(
                request.action.kind() == Kind.REFUSE || !request.isConfirmed(),
                "A failed command has a reply",
                request);
        for (StatusReply<View> reply : request.replies) {
            require(reply.isError(), "A refusal became a success", request);
            String error = reply.getError().toString();
            requireEqual(
                    "A repeat has another reply",
                    request.replies.getFirst().getError().toString(),
                    error,
                    request);
            boolean isCurrent = statesSince(request).stream().anyMatch(state -> error.contains("" + state.sum()));
            require(isCurrent, "A refusal is stale or wrong", request);
        }
    }

    /** Returns the states that include all commands whose replies had arrived when {@code read} was sent. */
    private List<View> statesSince(Request read) {
        return statesBetween(read.entityId, write -> write.repliedNanos < read.sentNanos, Long.MAX_VALUE);
    }

    /** Returns the states of an entity that include the {@code covered} commands, and none that was sent after {@code endNanos}. */
    List<View> statesBetween(String entityId, Predicate<Request> covered, long endNanos) {
        List<View> all = states.getOrDefault(entityId, List.of());
        int first = 0;
        int end = all.size();
        for (Map.Entry<Request, Integer> each : positions.entrySet()) {
            Request write = each.getKey();
            if (write.entityId.equals(entityId) && !mayBeGone(write)) {
                first = covered.test(write) ? Math.max(first, each.getValue()) : first;
                end = write.sentNanos > endNanos ? Math.min(end, each.getValue()) : end;
            }
        }
        return all.subList(first, end);
    }

    static View withoutId(View view) {
        return new View(0, view.sum(), view.items(), view.alarm(), view.isPaused(), view.sequenceNr(), view.padding());
    }

    /** Returns whether the manual names a cause of {@code failure} that this run has. */
    private boolean isAllowed(Request request, Throwable failure) {
        Kind kind = request.action.kind();
        return switch (failure) {
            case ReplicationException.IdempotencyKeyReused _ ->
                request.sharesKey || request.mayBeUnrecognized || (request.hasKey && mayBeErased(request));
            case ReplicationException.AlreadyHandled _ -> kind == Kind.DEFER;
            case ReplicationException.OutboxFull _ -> kind == Kind.SEND;
            case ReplicationException.DuplicateKey _ -> kind == Kind.ADD && program.has(Feature.UNIQUE);
            case ReplicationException.UniqueUnavailable _ when request.mayBeUnreadable -> program.has(Feature.UNIQUE);
            case Throwable _
            when ErrorCode.of(failure) == ErrorCode.KEY_OUTCOME_UNKNOWN && isFailureFree && kind != Kind.DEFER ->
                program.has(Feature.STASH) && (request.attemptCount > 1 || request.sharesKey);
            case ReplicationException.Rejected _ ->
                switch (ErrorCode.of(failure)) {
                    case HANDLER_FAILED -> kind == Kind.FAIL || breaksView(request);
                    case UNIQUE_UNDECLARED -> program.has(Operation.UPDATE);
                    case STASH_FULL -> program.has(Feature.STASH);
                    case STASH_DROPPED -> mayDropStash(request);
                    case UNREADABLE_ENTITY -> request.mayBeUnreadable;
                    default -> false;
                };
            default -> {
                boolean mayLoseReply = !isFailureFree || kind == Kind.DEFER;
                yield mayLoseReply && (failure instanceof TimeoutException || failure instanceof ReplicationException);
            }
        };
    }

    private static boolean breaksView(Request request) {
        return request.action.equals(Action.breakingView(request.action.id()));
    }

    private boolean mayDropStash(Request request) {
        String id = request.entityId;
        // The stream lacks the events of a stop that a restore has undone.
        boolean mayHaveLostStop = request.mayBeUndone
                && requests.stream()
                        .anyMatch(other -> other.mayBeUndone && other.action.stops() && other.entityId.equals(id));
        return program.has(Feature.STASH)
                && (stopped.contains(id) || mayHaveLostStop || deleted.contains(id) || erasedNanos.containsKey(id));
    }

    /** Returns whether a restore or an erasure may have removed the events and the stored reply of {@code request}. */
    private boolean mayBeGone(Request request) {
        return request.mayBeUndone || mayBeErased(request);
    }

    private boolean mayBeErased(Request request) {
        return request.sentNanos <= erasedNanos.getOrDefault(request.entityId, -1L);
    }

    /** Returns whether an erasure or a recovery may have discarded the messages that {@code request} caused, or their events. */
    private boolean mayLackMessages(Request request) {
        return request.mayLoseMessages
                || mayBeErased(request)
                || request.sentNanos <= erasedNanos.getOrDefault(request.action.peer(), -1L);
    }

    static void requireEqual(String violation, Object expected, Object actual, Object where) {
        if (!expected.equals(actual)) {
            require(false, violation, where, "expected " + expected, "actual   " + actual);
        }
    }

    static void require(boolean holds, String violation, Object... details) {
        if (!holds) {
            StringBuilder text = new StringBuilder(violation + ":");
            for (Object detail : details) {
                String line =
                        detail.toString().replaceAll("x{100,}+", "x...").replaceAll("(?:-?\\d++, ){12,}+", "..., ");
                text.append(System.lineSeparator()).append("    ").append(line);
            }
            throw new AssertionError(text.toString());
        }
    }
}
