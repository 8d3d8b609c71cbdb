package org.uitto.samples.chat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;

/**
 * A chat room: a totally ordered list of messages without duplicates.
 *
 * <p>A client numbers its posts within a session: 1, 2, 3, ... The room deduplicates by that number, so a client that
 * got no reply can retry on any node. A post that arrives out of order is rejected, which preserves the order.
 *
 * <p>Presence is not part of the replicated state: the leader derives it from the nodes' recent reports.
 */
final class Room extends ReplicatedBehavior<Room.Command, Room.Posted, RoomState> {
    static final int MAX_TEXT_LENGTH = 2000;
    static final int MAX_NAME_LENGTH = 32;

    private static final Pattern SESSION = Pattern.compile("[A-Za-z0-9_-]{16,64}");
    private static final int MAX_NAMES = 200;

    /** The time after which a node's presence report expires. */
    private static final long PRESENCE_TTL_NANOS = Duration.ofSeconds(4).toNanos();

    /** The time after which a new leader has received reports from all nodes. */
    private static final long SETTLED_AFTER_NANOS = Duration.ofSeconds(3).toNanos();

    /** The commands of a room. */
    sealed interface Command extends KryoSerializable {}

    /**
     * Posts a message.
     *
     * @param session a random id chosen by the browser: 16 to 64 letters, digits, dashes or underscores
     * @param number of the message in its session; the first is 1
     * @param since the last sequence number that the browser knew when it created the session, which bounds the
     *     session's age
     */
    record Post(String session, long number, long since, String author, String text, ActorRef<Outcome> replyTo)
            implements Command {}

    /**
     * Reports the users connected to one node, and requests the users of all nodes.
     *
     * @param node the node's id
     */
    record Here(String node, List<String> names, ActorRef<Present> replyTo) implements Command {
        Here {
            names = List.copyOf(names);
        }
    }

    /** Requests the room's last sequence number. */
    record HowFar(ActorRef<EndsAt> replyTo) implements Command {}

    /**
     * The reply to {@link HowFar}.
     *
     * @param sequence of the last message; 0 if there is none
     */
    record EndsAt(long sequence) implements KryoSerializable {}

    /** The result of a {@link Post}. */
    enum Verdict {
        /** The message was posted, by this command or an earlier attempt. */
        POSTED,
        /** An earlier message is missing; {@link Outcome#expected} is the next number. */
        OUT_OF_TURN,
        /** The session has been evicted, so its earlier posts are unknown. The client must start a new session. */
        FORGOTTEN
    }

    /** The reply to a {@link Post}. */
    record Outcome(Verdict verdict, long expected) implements KryoSerializable {}

    /**
     * The users present in the room.
     *
     * @param settled whether the leader has been in office long enough to have reports from all nodes
     */
    record Present(List<String> names, boolean settled) implements KryoSerializable {
        Present {
            names = List.copyOf(names);
        }
    }

    /** A message was posted. */
    record Posted(String session, long number, long atMillis, String author, String text) implements KryoSerializable {}

    /** A node's presence report and its time of arrival. */
    private record Report(List<String> names, long atNanos) {}

    private final Consumer<RoomState> listener;
    private final Map<String, Report> reports = new TreeMap<>();
    private long leadsSinceNanos = System.nanoTime();

    /** @param listener called with the state after each change, on the replica's thread */
    Room(Consumer<RoomState> listener) {
        this.listener = listener;
    }

    @Override
    protected RoomState emptyState() {
        return RoomState.EMPTY;
    }

    @Override
    protected CommandHandler<Command, Posted, RoomState> commandHandler() {
        return (state, command) -> switch (command) {
            case Post post -> post(state, post);
            case Here here -> here(here);
            case HowFar asks -> Effect().reply(asks.replyTo(), new EndsAt(state.lastSequence()));
        };
    }

    private Effect<Posted, RoomState> post(RoomState state, Post post) {
        problem(post.session(), post.number(), post.text()).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        ChatText.check("name", post.author(), MAX_NAME_LENGTH);
        long expected = state.expected(post.session());
        if (expected == 1 && post.since() < state.forgottenUpTo()) {
            return Effect().reply(post.replyTo(), new Outcome(Verdict.FORGOTTEN, 0));
        } else if (post.number() > expected) {
            return Effect().reply(post.replyTo(), new Outcome(Verdict.OUT_OF_TURN, expected));
        } else if (post.number() < expected) {
            return Effect().reply(post.replyTo(), new Outcome(Verdict.POSTED, expected));
        }
        long now = Math.max(System.currentTimeMillis(), state.lastAtMillis()); // Timestamps never decrease.
        return Effect()
                .persist(new Posted(post.session(), post.number(), now, post.author(), post.text()))
                .thenReply(post.replyTo(), _ -> new Outcome(Verdict.POSTED, expected + 1));
    }

    /** Returns an error message for the user if the post is invalid. */
    static Optional<String> problem(String session, long number, String text) {
        if (!SESSION.matcher(session).matches() || number < 1) {
            return Optional.of(
                    "A session id must have 16 to 64 letters, digits, dashes or underscores, and message numbers start at 1.");
        }
        return ChatText.problem("message", text, MAX_TEXT_LENGTH);
    }

    private Effect<Posted, RoomState> here(Here here) {
        long now = System.nanoTime();
        reports.put(here.node(), new Report(here.names(), now));
        reports.values().removeIf(report -> now - report.atNanos() > PRESENCE_TTL_NANOS);
        TreeSet<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        reports.values().forEach(report -> names.addAll(report.names()));
        boolean settled = now - leadsSinceNanos > SETTLED_AFTER_NANOS;
        return Effect()
                .reply(
                        here.replyTo(),
                        new Present(names.stream().limit(MAX_NAMES).toList(), settled));
    }

    @Override
    protected EventHandler<RoomState, Posted> eventHandler() {
        return RoomState::and;
    }

    @Override
    protected SignalHandler<RoomState> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.Applied.class, (state, _) -> listener.accept(state))
                .onSignal(ReplicaSignal.LeadershipGained.class, (_, _) -> {
                    reports.clear();
                    leadsSinceNanos = System.nanoTime();
                })
                .build();
    }
}
