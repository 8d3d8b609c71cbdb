package org.uitto.replicated.internal.replica;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.SizeLimit;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;

/**
 * Measures the saving from shortening the paths of ask actors (see {@link AskHome}), in nanoseconds per command written
 * by a client and read by a leader. Each command has its own ask.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class AskReferenceBenchmark {
    private static final int BATCH = 256;

    /** Enough that Pekko's cache has evicted a reference before it recurs. */
    private static final int BATCHES = 64;

    private final ActorTestKit client = ActorTestKit.create("client", settings());
    private final ActorTestKit leader = ActorTestKit.create("leader", settings());
    private final ValueCodec writer = new ValueCodec(client.system());
    private final ValueCodec reader = new ValueCodec(leader.system());
    private final ActorRef<Object> proxy = client.createTestProbe().getRef();
    private final AskHome home = AskHome.of(proxy);
    private final AskHome remoteHome = AskHome.of(ActorRefResolver.get(leader.system())
            .resolveActorRef(ActorRefResolver.get(client.system()).toSerializationFormat(proxy)));
    private final SizeLimit limit = new SizeLimit(1 << 20, "none");
    private final List<Words.Say> commands = new ArrayList<>();
    private final Output buffer = new Output(4096, -1);
    private final List<byte[]> named = new ArrayList<>();
    private final List<byte[]> full = new ArrayList<>();
    private int next;

    /** Creates all commands and serializes them in both ways. */
    @Setup
    public void begin() throws CodecException {
        for (int i = 0; i < BATCHES * BATCH; i++) {
            AskPattern.<Words.Say, String>ask(
                    client.system().<Words.Say>ignoreRef(), this::command, Duration.ofDays(1), client.scheduler());
        }
        for (int i = 0; i < BATCHES; i++) {
            named.add(writeNames().toBytes());
        }
        for (int i = 0; i < BATCHES; i++) {
            full.add(writeInFull().toBytes());
        }
    }

    private static Config settings() {
        return ConfigFactory.parseString("""
                pekko.actor.provider = remote
                pekko.remote.artery { transport = tcp, canonical.hostname = "127.0.0.1", canonical.port = 0 }
                """)
                .withFallback(Words.registrations())
                .withFallback(ConfigFactory.load());
    }

    private Words.Say command(ActorRef<String> replyTo) {
        Words.Say command = new Words.Say("w".repeat(100), replyTo);
        commands.add(command);
        return command;
    }

    @TearDown
    public void stop() {
        client.shutdownTestKit();
        leader.shutdownTestKit();
    }

    private List<Words.Say> nextCommands() {
        int start = nextBatch() * BATCH;
        return commands.subList(start, start + BATCH);
    }

    private int nextBatch() {
        next = (next + 1) % BATCHES;
        return next;
    }

    /** Client side, with shortened paths. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Output writeNames() throws CodecException {
        buffer.reset();
        home.beginRun();
        for (Words.Say command : nextCommands()) {
            writer.appendCommand(command, buffer, home, limit);
        }
        return buffer;
    }

    /** Client side, with full paths. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Output writeInFull() throws CodecException {
        buffer.reset();
        for (Words.Say command : nextCommands()) {
            writer.append(command, buffer, limit);
        }
        return buffer;
    }

    /** Leader side, with shortened paths. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object readNames() {
        return read(named);
    }

    /** Leader side, with full paths. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public Object readInFull() {
        return read(full);
    }

    private List<Object> read(List<byte[]> batches) {
        return reader.readCommands(new Input(batches.get(nextBatch())), BATCH, ClassShapes.NONE, remoteHome);
    }
}
