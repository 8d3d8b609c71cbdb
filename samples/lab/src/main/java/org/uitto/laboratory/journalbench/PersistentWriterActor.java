package org.uitto.laboratory.journalbench;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.HdrHistogram.Recorder;
import org.apache.pekko.actor.Props;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.jspecify.annotations.Nullable;

/**
 * A persistent actor that simulates several writers, each of which persists its next event once the previous one is
 * durable.
 */
final class PersistentWriterActor extends AbstractPersistentActor {
    private final String persistenceId;
    private final WritePattern shape;
    private final int writers;
    private final byte[] event;
    private int idle;
    private int pending;

    /** One run, shared by all actors. */
    static final class Run {
        final Recorder latencyNanos = new Recorder(3);
        final CountDownLatch ended;
        volatile boolean isOver;

        Run(int actors) {
            ended = new CountDownLatch(actors);
        }
    }

    /** Starts all writers of this actor; they write until the run is over. */
    record Start(Run run) {}

    /** Makes {@code count} writers write their next event. */
    private record Next(Run run, int count) {}

    private PersistentWriterActor(String persistenceId, WritePattern shape, int writers, byte[] event) {
        this.persistenceId = persistenceId;
        this.shape = shape;
        this.writers = writers;
        this.event = event;
    }

    static Props props(String persistenceId, WritePattern shape, int writers, byte[] event) {
        return Props.create(
                PersistentWriterActor.class, () -> new PersistentWriterActor(persistenceId, shape, writers, event));
    }

    @Override
    public String persistenceId() {
        return persistenceId;
    }

    @Override
    public Receive createReceiveRecover() {
        return receiveBuilder().build();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Start.class, start -> start(start.run()))
                .match(Next.class, next -> write(next.run(), next.count()))
                .build();
    }

    private void start(Run run) {
        idle = 0;
        if (shape == WritePattern.BATCH) {
            self().tell(new Next(run, writers), self());
            return;
        }
        for (int writer = 0; writer < writers; writer++) {
            self().tell(new Next(run, 1), self());
        }
    }

    private void write(Run run, int count) {
        if (run.isOver) {
            idle += count;
            if (idle == writers) {
                run.ended.countDown();
            }
            return;
        }
        long startNanos = System.nanoTime();
        switch (shape) {
            case PERSIST -> persist(event, _ -> durable(run, 1, startNanos));
            case PIPELINE -> persistAsync(event, _ -> durable(run, 1, startNanos));
            case ENGINE ->
                throw new IllegalStateException(
                        "The write pattern \"engine\" does not use actors, so a writer actor cannot run it");
            case BATCH -> {
                List<byte[]> batch = Collections.nCopies(count, event);
                pending = count;
                persistAll(batch, _ -> {
                    if (--pending == 0) {
                        durable(run, count, startNanos);
                    }
                });
            }
        }
    }

    private void durable(Run run, int count, long startNanos) {
        run.latencyNanos.recordValueWithCount(System.nanoTime() - startNanos, count);
        self().tell(new Next(run, count), self());
    }

    @Override
    public void onPersistFailure(Throwable cause, Object failed, long sequenceNr) {
        context().system().log().error(cause, "Failed to persist an event; the results of this run are invalid.");
    }

    @Override
    public void onRecoveryFailure(Throwable cause, scala.@Nullable Option<Object> failed) {
        context().system().log().error(cause, "Failed to read the journal; the results of this run are invalid.");
    }
}
