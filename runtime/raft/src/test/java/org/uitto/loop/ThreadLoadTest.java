package org.uitto.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.await;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ThreadLoadTest {
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final ThreadLoad load = new ThreadLoad();

    private static void compute() {
        long endNanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() + MILLISECOND;
        while (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() < endNanos) {
            Thread.onSpinWait();
        }
    }

    @Test
    void countsCpuTimeExceptThatOfBusyPolling() {
        load.meter().run(Stage.ACTORS, ThreadLoadTest::compute);
        assertEquals(1, load.sample(MILLISECOND));

        compute();
        assertEquals(0, load.sample(HOUR), 0.01);

        compute();
        load.meter().addSpin(HOUR);
        assertEquals(0, load.sample(MILLISECOND));
    }

    @Test
    void countsAHandlerThatWaitsForInput() throws Exception {
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source();
                Pipe.SinkChannel sink = pipe.sink()) {
            Runnable read = new FutureTask<>(() -> source.read(ByteBuffer.allocate(1)));
            Thread thread = new Thread(() -> load.meter().run(Stage.HANDLERS, read));
            thread.start();

            await().until(() -> load.sample(HOUR) >= 1);

            sink.write(ByteBuffer.allocate(1));
            thread.join();
            assertEquals(0, load.sample(HOUR));
        }
    }
}
