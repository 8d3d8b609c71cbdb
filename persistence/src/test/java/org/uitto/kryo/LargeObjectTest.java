package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** An oversized object is rejected before it is fully serialized. */
final class LargeObjectTest extends CodecTest {
    private static final SizeLimit LIMIT = new SizeLimit(200_000, "the.setting");
    private static final String LARGE = "x".repeat(60 << 20);

    private static long allocatedBytesOf(Executable task) throws Throwable {
        ThreadMXBean threads = assertInstanceOf(ThreadMXBean.class, ManagementFactory.getThreadMXBean());
        long before = threads.getCurrentThreadAllocatedBytes();
        task.execute();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private KryoSerializer serializer() {
        return new KryoSerializer((ExtendedActorSystem) Adapter.toClassic(system));
    }

    @Test
    void aValueOfManyMillionCharactersCostsNoMoreThanTheLimit() throws Throwable {
        KryoSerializer serializer = serializer();
        Output output = new Output(1024, -1);
        for (Object large : List.of(
                new Messages.Holder(LARGE),
                new Messages.Holder("ä" + LARGE),
                new Messages.Holder(new byte[10 << 20]),
                new Messages.Holder(Set.of(new Messages.Holder(LARGE), new Messages.Holder("a"))))) {
            long allocated = allocatedBytesOf(() -> {
                UnwritableObjectException refusal =
                        assertThrows(UnwritableObjectException.class, () -> serializer.append(large, output, LIMIT));
                assertTrue(
                        String.valueOf(refusal.getMessage()).contains("200000 are allowed (the.setting)"),
                        refusal::getMessage);
                ByteBuffer frame = ByteBuffer.allocate(200_000);
                assertThrows(BufferOverflowException.class, () -> serializer.toBinary(large, frame));
                assertEquals(0, frame.position());
            });

            assertTrue(allocated < 8 << 20, () -> allocated + " bytes");
        }
    }

    @Tag("thorough")
    @Test
    void limitIsExactAndAppliesPerObject() throws Exception {
        KryoSerializer serializer = serializer();
        Messages.Holder object = new Messages.Holder("y".repeat(10_000));
        int length = serializer.toPieces(object).length();

        for (int round = 0; round < 2; round++) { // The second finds a buffer that is large enough.
            Output output = new Output(1024, -1);
            assertThrows(
                    UnwritableObjectException.class,
                    () -> serializer.append(object, new Output(1024, -1), new SizeLimit(length - 1, "x")));
            serializer.append(object, output, new SizeLimit(length, "x"));

            Input input = new Input(output.toBytes());
            String manifest = input.readString();
            assertEquals(length, input.readInt());
            assertEquals(object, serializer.fromBinary(input.getBuffer(), input.position(), length, manifest));
        }
        assertEquals(new Messages.Holder(LARGE), roundTrip(new Messages.Holder(LARGE)));
    }
}
