package org.uitto.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.Stages;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SequentialSemantics.Reply;

/** The clients of one run: each on a machine of its own, with a proxy of the replicated actor; and what they saw. */
final class SimulatedClients<Command> {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Matches the reasons of {@code ValueCodec} and {@code RoundTripCheck}, which reach a client only as text. */
    private static final Pattern SERIALIZATION_FAILURE = Pattern.compile("A value of class \\S+ can't be serialized"
            + "|A value of serializer .* can't be read"
            + "|The (event|state|reply) \\S+ (would not be|cannot be stored and|cannot be used after it is) read back");

    private final World world;
    private final ActorSystem<?> system;
    private final SimulatedCluster cluster;
    private final UserValues values;
    private final Story story;
    private final History<SentCommand<Command>, Reply> history;
    private final Map<String, ActorRef<Object>> proxies = new HashMap<>();
    private final Map<ActorRef<?>, Asking> pending = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private int askedCount;
    private int answeredCount;
    private int unknownCount;

    SimulatedClients(SimulatedCluster cluster, UserValues values, Story story) {
        this.world = cluster.world();
        this.system = values.system();
        this.cluster = cluster;
        this.values = values;
        this.story = story;
        this.history = new History<>(world::nowNanos);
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
     * Has a client ask for something.
     *
     * @param command makes the command, given whom it is to have answered
     * @param ended gets how it ended, once it has
     */
    CompletionStage<Object> ask(
            String client, Function<ActorRef<Object>, Command> command, Consumer<Operation.Outcome> ended) {
        ActorRef<Object> proxy = proxies.get(client);
        if (proxy == null) {
            throw new IllegalStateException("Client " + client + " has not started");
        }
        Asking asking = new Asking(client);
        CompletionStage<Object> answer = Stages.direct(AskPattern.<Object, Object>ask(
                proxy, asker -> asking.about(command.apply(asker), asker), PATIENCE, system.scheduler()));
        asking.answer = answer.toCompletableFuture();
        answer.whenCompleteAsync(
                (reply, failure) -> ended.accept(asking.ended(reply, failure)), system.executionContext());
        return answer;
    }

    /** One command on its way. */
    private final class Asking {
        final String client;
        String text = "";
        String id = "";
        CompletableFuture<Object> answer = new CompletableFuture<>();
        Optional<NodeId> handledBy = Optional.empty();
        private @Nullable ActorRef<Object> replyTo;
        private History<SentCommand<Command>, Reply>.@Nullable Call call;

        Asking(String client) {
            this.client = client;
        }

        Command about(Command command, ActorRef<Object> asker) {
            text = ValueFormatter.text(command);
            id = text + " of " + client + ", number " + ++askedCount;
            replyTo = asker;
            pending.put(asker, this);
            call = history.call(client, new SentCommand<>(command, asker));
            return command;
        }

        Operation.Outcome ended(@Nullable Object reply, @Nullable Throwable failure) {
            pending.remove(replyTo);
            var known = java.util.Objects.requireNonNull(call);
            if (reply != null) {
                answeredCount++;
                known.ok(new Reply(reply, values));
                String handler = handledBy.map(NodeId::value).orElse(client);
                story.message(world.nowNanos(), handler, client, ValueFormatter.text(reply));
                return Operation.Outcome.OK;
            }
            String why = failure instanceof ReplicationException
                    ? failure.getClass().getSimpleName() + ": " + failure.getMessage()
                    : "no answer within " + PATIENCE.toSeconds() + " s";
            failures.add(why);
            story.note(world.nowNanos(), Story.Kind.FAULT, client, "gets no reply to " + text + " (" + why + ")");
            if (failure instanceof ReplicationException
                    && SERIALIZATION_FAILURE.matcher(why).find()) {
                world.fail(new Finding(
                        Finding.Kind.NOT_SERIALIZABLE, "The command " + text + " fails: " + failure.getMessage()));
            }
            if (failure instanceof ReplicationException reason && reason.isWithoutEffect()) {
                known.fail();
                return Operation.Outcome.FAIL;
            }
            unknownCount++;
            known.unknown();
            return Operation.Outcome.UNKNOWN;
        }
    }

    /** {@code node} handles {@code command} now. */
    void handles(NodeId node, Object command) {
        Optional<Asking> asked = ValueFormatter.refIn(command).map(pending::get);
        if (asked.isPresent()) {
            asked.get().handledBy = Optional.of(node);
            story.message(world.nowNanos(), asked.get().client, node.value(), asked.get().text);
        } else {
            story.note(world.nowNanos(), Story.Kind.NOTE, node.value(), "handles " + ValueFormatter.text(command));
        }
    }

    /** The commands under way whose replies are there by now. */
    List<String> answered() {
        return pending.values().stream()
                .filter(each -> each.answer.isDone())
                .map(each -> each.id)
                .toList();
    }

    /** What was asked and answered so far. */
    List<Operation<SentCommand<Command>, Reply>> operations() {
        return history.operations();
    }

    int answeredCount() {
        return answeredCount;
    }

    /** Returns the reason of each command that got no reply. */
    List<String> failures() {
        return failures;
    }

    int unknownCount() {
        return unknownCount;
    }
}
