package org.uitto.comparison;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.comparison.Script.Send;
import org.uitto.replicated.ReplicationException;

/** One run of a script on a new entity. */
final class ScriptRun {
    /** The result of an ask that failed with {@link ReplicationException.Rejected}. */
    static final String REJECTED = "rejected";

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    private static final int CONCURRENT_SCRIPTS = 16;
    private static final AtomicInteger ENTITIES = new AtomicInteger();

    /**
     * The observable result of a script. Each event and message is a label, followed by a space and details.
     *
     * @param received the messages of each recipient, in order
     * @param asks the result of each ask, in the order sent
     */
    record Outcome(List<String> events, String state, List<List<String>> received, List<String> asks) {}

    private final String id = "entity-" + ENTITIES.incrementAndGet();
    private final Platform platform;
    private final ActorSystem<?> sender;
    private final List<TestProbe<String>> recipients;
    private final List<ActorRef<String>> references;
    private final List<ActorRef<String>> askReferences = new ArrayList<>();
    private final List<CompletableFuture<String>> asks = new ArrayList<>();

    private ScriptRun(Platform platform, ActorSystem<?> sender, ActorSystem<?> receiver) {
        this.platform = platform;
        this.sender = sender;
        this.recipients = Stream.generate(() -> TestProbe.<String>create(receiver))
                .limit(Script.RECIPIENTS)
                .toList();
        this.references = recipients.stream()
                .map(probe -> ActorRefResolver.get(receiver).toSerializationFormat(probe.ref()))
                .map(path -> ActorRefResolver.get(sender).<String>resolveActorRef(path))
                .toList();
    }

    /** Runs the scripts concurrently from the system {@code sender}, with their recipients on {@code receiver}. */
    static List<Outcome> runAll(List<Script> scripts, Platform platform, ActorSystem<?> sender, ActorSystem<?> receiver)
            throws InterruptedException, ExecutionException {
        new ScriptRun(platform, sender, receiver).awaitEntity();
        ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SCRIPTS);
        try {
            List<ScriptRun> runs = Stream.generate(() -> new ScriptRun(platform, sender, receiver))
                    .limit(scripts.size())
                    .toList();
            List<Future<String>> states = threads.invokeAll(IntStream.range(0, runs.size())
                    .<Callable<String>>mapToObj(i -> () -> runs.get(i).run(scripts.get(i)))
                    .toList());
            Map<String, List<String>> events = platform.events();
            List<Outcome> outcomes = new ArrayList<>();
            for (int i = 0; i < runs.size(); i++) {
                outcomes.add(runs.get(i).outcome(events, states.get(i).get()));
            }
            return outcomes;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Sends the commands without waiting for replies, and returns the final state. */
    private String run(Script script) {
        for (int number = 0; number < script.sends().size(); number++) {
            Send send = script.sends().get(number);
            send(number, send);
            if (platform.restartsEntities() && send.mayThrow()) {
                awaitEntity();
            }
        }
        String state = askState().join();
        platform.sharding()
                .tell(
                        sender,
                        id,
                        new Protocol.Finish(Stream.concat(references.stream(), askReferences.stream())
                                .toList()));
        return state;
    }

    private void send(int number, Send send) {
        List<ActorRef<String>> actors =
                new ArrayList<>(send.recipients().stream().map(references::get).toList());
        if (!send.isAsk()) {
            platform.sharding().tell(sender, id, command(number, send, actors));
            return;
        }
        Function<ActorRef<String>, Protocol.Command> request = replyTo -> {
            askReferences.add(replyTo);
            actors.set(0, replyTo);
            return command(number, send, actors);
        };
        asks.add(platform.sharding().ask(sender, id, request, TIMEOUT).toCompletableFuture());
    }

    private static Protocol.Command command(int number, Send send, List<ActorRef<String>> actors) {
        return switch (actors.size()) {
            case 0 -> new Protocol.WithoutReference(number, send.handlers());
            case 1 -> new Protocol.WithReplyTo(number, send.handlers(), actors.get(0));
            default -> new Protocol.WithCopyTo(number, send.handlers(), actors.get(0), actors.get(1));
        };
    }

    private CompletableFuture<String> askState() {
        return platform.sharding()
                .ask(sender, id, Protocol.GetState::new, TIMEOUT)
                .toCompletableFuture();
    }

    /** Repeats a read until the entity has replied to one. */
    private void awaitEntity() {
        List<CompletableFuture<String>> reads = new ArrayList<>();
        recipients.getFirst().awaitAssert(TIMEOUT, RETRY_INTERVAL, () -> {
            reads.add(askState());
            assertTrue(
                    reads.stream().anyMatch(read -> read.isDone() && !read.isCompletedExceptionally()),
                    id + " does not reply");
            return true;
        });
    }

    private Outcome outcome(Map<String, List<String>> events, String state) {
        return new Outcome(
                events.getOrDefault(id, List.of()),
                state,
                recipients.stream().map(ScriptRun::messages).toList(),
                asks.stream().map(ScriptRun::result).toList());
    }

    private static List<String> messages(TestProbe<String> recipient) {
        return Stream.generate(() -> recipient.receiveMessage(TIMEOUT))
                .takeWhile(message -> !message.equals(Protocol.END))
                .toList();
    }

    private static String result(CompletableFuture<String> ask) {
        try {
            return ask.join();
        } catch (CompletionException e) {
            return e.getCause() instanceof ReplicationException.Rejected ? REJECTED : e.toString();
        }
    }
}
