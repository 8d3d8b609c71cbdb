package org.uitto.testkit.internal.run;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.testkit.SequentialSemantics.Reply;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.invariants.CommandInvariants;
import org.uitto.testkit.internal.invariants.CommandInvariants.Result;
import org.uitto.testkit.internal.support.SentCommand;
import org.uitto.testkit.internal.support.ValueComparator;
import org.uitto.testkit.internal.support.ValueFormatter;
import org.uitto.testkit.internal.world.World;

/**
 * The clients of one test kit run, and their history. Each runs on its own machine, with a proxy of the replicated
 * actor.
 */
final class SimulatedClients<Command> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Matches the reasons of {@code ValueCodec} and {@code RoundTripCheck}, which reach a client only as text. */
    private static final Pattern SERIALIZATION_FAILURE = Pattern.compile("A value of class \\S+ cannot be serialized"
            + "|A value of serializer .* cannot be read"
            + "|The (event|state|reply) \\S+ (would not be|cannot be stored and|cannot be used after it is) read back");

    private final World world;
    private final ActorSystem<?> system;
    private final SingleGroupCluster cluster;
    private final ValueComparator values;
    private final Story story;
    private final CommandInvariants invariants;
    private final List<Operation<SentCommand<Command>, Reply>> history = new ArrayList<>();
    private final Map<String, ActorRef<Object>> proxies = new HashMap<>();
    private final Map<ActorRef<?>, PendingCommand> pending = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private int repliedCount;
    private int unknownCount;

    SimulatedClients(SingleGroupCluster cluster, ValueComparator values, Story story) {
        this.world = cluster.world();
        this.system = values.system();
        this.cluster = cluster;
        this.values = values;
        this.story = story;
        this.invariants = new CommandInvariants(world, system, cluster.nodes(), ClusterSettings.GIVE_UP_AFTER, TIMEOUT);
    }

    /** Starts the client's machine. */
    void start(String client, Runnable started) {
        story.addClient(client);
        cluster.startClient(new NodeId(client), proxy -> {
            proxies.put(client, proxy);
            started.run();
        });
    }

    boolean isStarted(String client) {
        return proxies.containsKey(client);
    }

    /**
     * Sends a command from a client.
     *
     * @param command creates the command from the reference to reply to
     * @param onComplete receives the outcome
     */
    CompletableFuture<Result> send(
            String client,
            boolean isTell,
            Function<ActorRef<Object>, Command> command,
            Consumer<Operation.Outcome> onComplete) {
        ActorRef<Object> proxy = proxies.get(client);
        if (proxy == null) {
            throw new IllegalStateException("Client " + client + " has not started");
        }
        PendingCommand pendingCommand = new PendingCommand(client);
        CompletableFuture<Result> result = invariants.send(
                new NodeId(client),
                proxy,
                isTell,
                replyRef -> pendingCommand.register(command.apply(replyRef), replyRef));
        pendingCommand.result = result;
        var _ = result.whenCompleteAsync(
                (reply, failure) -> onComplete.accept(pendingCommand.complete(reply, failure)),
                system.executionContext());
        return result;
    }

    /** A command in flight. */
    private final class PendingCommand {
        final String client;
        String text = "";
        String id = "";
        CompletableFuture<Result> result = new CompletableFuture<>();
        Optional<NodeId> handledBy = Optional.empty();
        final int index = history.size();

        PendingCommand(String client) {
            this.client = client;
        }

        Command register(Command command, ActorRef<Object> replyRef) {
            text = ValueFormatter.text(command);
            id = text + " of " + client + ", number " + (index + 1);
            pending.put(replyRef, this);
            String entity = CommandInvariants.entityOf(command); // A client's order holds for each entity.
            history.add(new Operation<>(
                    entity.isEmpty() ? client : client + " to " + entity,
                    new SentCommand<>(command, replyRef),
                    world.nowNanos(),
                    world.nowNanos(),
                    Operation.Outcome.UNKNOWN,
                    null));
            return command;
        }

        /** Records the outcome. A command with a deferred reply may take effect after later ones, like that of another client. */
        private Operation.Outcome end(Operation.Outcome outcome, @Nullable Reply reply, boolean isDeferred) {
            Operation<SentCommand<Command>, Reply> call = history.get(index);
            history.set(
                    index,
                    new Operation<>(
                            isDeferred ? client + "." + (index + 1) : call.client(),
                            call.input(),
                            call.callNanos(),
                            world.nowNanos(),
                            outcome,
                            reply));
            return outcome;
        }

        Operation.Outcome complete(@Nullable Result success, @Nullable Throwable failure) {
            pending.remove(history.get(index).input().replyTo());
            if (success != null && success.reply().isEmpty()) {
                return end(Operation.Outcome.OK, Reply.none(values), false);
            } else if (success != null) {
                Object reply = success.reply().orElseThrow();
                repliedCount++;
                String handler = handledBy.map(NodeId::value).orElse(client);
                story.message(world.nowNanos(), handler, client, ValueFormatter.text(reply));
                return end(Operation.Outcome.OK, new Reply(reply, values), success.isDeferred());
            }
            String cause = failure instanceof ReplicationException
                    ? failure.getClass().getSimpleName() + ": " + failure.getMessage()
                    : "no reply within " + TIMEOUT.toSeconds() + " s";
            failures.add(cause);
            story.note(world.nowNanos(), Story.Kind.FAULT, client, "gets no reply to " + text + " (" + cause + ")");
            if (failure instanceof ReplicationException
                    && SERIALIZATION_FAILURE.matcher(cause).find()) {
                world.fail(new DetectedBug(
                        DetectedBug.Kind.NOT_SERIALIZABLE, "The command " + text + " fails: " + failure.getMessage()));
            }
            if (failure instanceof ReplicationException reason && reason.isWithoutEffect()) {
                return end(Operation.Outcome.FAIL, null, false);
            }
            unknownCount++;
            return Operation.Outcome.UNKNOWN;
        }
    }

    /** Calls {@code handler} for {@code command} on {@code node}, and records and checks the call. */
    <Event, State> Decision<Event, State> handle(
            NodeId node, Object command, Supplier<Decision<Event, State>> handler) {
        Optional<PendingCommand> asked = ValueFormatter.refIn(command).map(pending::get);
        if (asked.isPresent()) {
            asked.get().handledBy = Optional.of(node);
            story.message(world.nowNanos(), asked.get().client, node.value(), asked.get().text);
        } else {
            story.note(world.nowNanos(), Story.Kind.NOTE, node.value(), "handles " + ValueFormatter.text(command));
        }
        return invariants.handle(0, cluster.invariants(), node, command, handler);
    }

    /** Returns whether every command has an outcome. */
    boolean isIdle() {
        return pending.isEmpty();
    }

    /** Returns the pending commands whose replies have already arrived. */
    List<String> replied() {
        return pending.values().stream()
                .filter(each -> each.result.isDone())
                .map(each -> each.id)
                .toList();
    }

    /** Returns the history so far, in the order of sending. Unknown outcomes without events are omitted, to shorten the search. */
    List<Operation<SentCommand<Command>, Reply>> operations() {
        return history.stream()
                .filter(sent -> sent.outcome() != Operation.Outcome.UNKNOWN
                        || invariants.mayHavePersisted(sent.input().replyTo()))
                .toList();
    }

    int sentCount() {
        return history.size();
    }

    int repliedCount() {
        return repliedCount;
    }

    /** Returns the reason of each command that got no reply. */
    List<String> failures() {
        return failures;
    }

    int unknownCount() {
        return unknownCount;
    }
}
