package org.uitto;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoRegistrar;
import org.uitto.kryo.KryoRegistrations;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * A behavior whose state is small in memory but serializes to any requested size. Every byte is verified on
 * deserialization.
 */
public final class LargeStateBehavior
        extends ReplicatedBehavior<LargeStateBehavior.Grow, LargeStateBehavior.Grown, LargeStateBehavior.State> {

    static final int BLOCK_BYTES = 60_000;

    /** Kryo registrations. */
    static final String REGISTRATIONS = """
            uitto.kryo.registrars.noise = "org.uitto.LargeStateBehavior$Registrar"
            uitto.kryo.registrations { "org.uitto.LargeStateBehavior$Grow" = 1020, "org.uitto.LargeStateBehavior$Grown" = 1021 }
            """;

    /** Replies with the new block count. With zero blocks, it is a read-only query. */
    public record Grow(long blocks, ActorRef<Long> replyTo) implements KryoSerializable {}

    public record Grown(long blocks) implements KryoSerializable {}

    public record State(long blocks) implements KryoSerializable {}

    @Override
    protected State emptyState() {
        return new State(0);
    }

    @Override
    protected CommandHandler<Grow, Grown, State> commandHandler() {
        return (state, grow) -> grow.blocks() == 0
                ? Effect().reply(grow.replyTo(), state.blocks())
                : Effect().persist(new Grown(grow.blocks())).thenReply(grow.replyTo(), State::blocks);
    }

    @Override
    protected EventHandler<State, Grown> eventHandler() {
        return (state, grown) -> new State(state.blocks() + grown.blocks());
    }

    /** Registers the serializer of the state. */
    public static final class Registrar implements KryoRegistrar {
        @Override
        public void register(KryoRegistrations registrations) {
            registrations.register(State.class, 1022, new StateSerializer());
        }
    }

    /** Writes blocks that are identical except for the block number in their first bytes. */
    private static final class StateSerializer extends ImmutableSerializer<State> {
        private static byte[] block() {
            byte[] bytes = new byte[BLOCK_BYTES];
            new SplittableRandom(1).nextBytes(bytes);
            return bytes;
        }

        private static byte[] numbered(byte[] block, long number) {
            ByteBuffer.wrap(block).putLong(number);
            return block;
        }

        @Override
        public void write(Kryo kryo, Output output, State state) {
            output.writeVarLong(state.blocks(), true);
            byte[] block = block();
            for (long number = 0; number < state.blocks(); number++) {
                output.writeBytes(numbered(block, number));
            }
        }

        @Override
        public State read(Kryo kryo, Input input, Class<? extends State> type) {
            long blocks = input.readVarLong(true);
            byte[] block = block();
            byte[] found = new byte[BLOCK_BYTES];
            for (long number = 0; number < blocks; number++) {
                input.readBytes(found);
                if (!Arrays.equals(numbered(block, number), found)) {
                    throw new KryoException("Block " + number + " is corrupt.");
                }
            }
            return new State(blocks);
        }
    }
}
