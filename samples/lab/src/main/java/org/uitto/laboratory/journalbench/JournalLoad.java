package org.uitto.laboratory.journalbench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.uitto.laboratory.internal.CpuClock;
import scala.concurrent.Await;

/** An actor system whose persistent actors write to a journal. */
final class JournalLoad implements WriteLoadGenerator {
    private static final long TIMEOUT_SECONDS = 60;

    private final ActorSystem system;
    private final List<ActorRef> actors = new ArrayList<>();

    /** Starts the actors; {@code folder} is the directory of the default journal. */
    JournalLoad(String plugin, Path folder, BenchParameters work) {
        Config config = ConfigFactory.parseMap(Map.of(
                "pekko.persistence.journal.plugin",
                plugin,
                "pekko.persistence.snapshot-store.plugin",
                "pekko.persistence.no-snapshot-store",
                "pekko.loglevel",
                "WARNING",
                "uitto.journal.directory",
                folder.toString(),
                NoOpJournal.PLUGIN + ".class",
                NoOpJournal.class.getName(),
                NoOpJournal.PLUGIN + ".plugin-dispatcher",
                "pekko.actor.default-dispatcher"));
        system = ActorSystem.create("journal-bench", ConfigFactory.load(config));
        byte[] event = new byte[work.eventBytes()];
        ThreadLocalRandom.current().nextBytes(event);
        int actorCount = work.shape().actors(work.writers());
        for (int i = 0; i < actorCount; i++) {
            int share = work.writers() / actorCount + (i < work.writers() % actorCount ? 1 : 0);
            actors.add(system.actorOf(PersistentWriterActor.props("writer-" + i, work.shape(), share, event)));
        }
    }

    @Override
    public Measurement run(Duration duration) throws InterruptedException, TimeoutException {
        PersistentWriterActor.Run run = new PersistentWriterActor.Run(actors.size());
        Duration cpuBefore = CpuClock.now();
        long startNanos = System.nanoTime();
        actors.forEach(actor -> actor.tell(new PersistentWriterActor.Start(run), ActorRef.noSender()));
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        Measurement measured = new Measurement(
                run.latencyNanos.getIntervalHistogram(),
                Duration.ofNanos(System.nanoTime() - startNanos),
                CpuClock.now().minus(cpuBefore));
        run.isOver = true;
        if (!run.ended.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException("not all writes completed within " + TIMEOUT_SECONDS + " s");
        }
        return measured;
    }

    @Override
    public void stop() throws InterruptedException, TimeoutException {
        system.terminate();
        Await.ready(
                system.whenTerminated(), scala.concurrent.duration.Duration.create(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
}
