package org.uitto.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.EventWrite;
import org.uitto.journal.segment.FileDirectory;
import org.uitto.journal.segment.SegmentStore;
import org.uitto.journal.segment.StoreSettings;
import scala.concurrent.Promise;
import scala.jdk.javaapi.FutureConverters;

/** Tests the statistics and health that a running journal reports. */
@Timeout(300)
class JournalWatchTest {
    private static final StoreSettings SETTINGS = new StoreSettings("a", UUID.randomUUID(), 1 << 16, 0);

    private final ActorSystem system = ActorSystem.create("watched");
    private final JournalWatch watch = JournalWatch.of(system);
    private volatile boolean fsyncFails;

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stop() {
        system.terminate();
    }

    private Directory disk() throws IOException {
        Directory real = new FileDirectory(folder);
        return (Directory) proxy(Directory.class, (_, method, arguments) -> {
            Object result = invoke(real, method, arguments);
            return result instanceof DataFile file ? file(file) : result;
        });
    }

    private Object file(DataFile real) {
        return proxy(DataFile.class, (_, method, arguments) -> {
            if (fsyncFails && method.getName().equals("force")) {
                throw new IOException("Input/output error");
            }
            return invoke(real, method, arguments);
        });
    }

    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    private static Object invoke(Object target, java.lang.reflect.Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static CompletableFuture<?> write(JournalWriter writer, long sequenceNr) {
        Promise<Iterable<Optional<Exception>>> promise = Futures.promise();
        EventWrite event = new EventWrite("p", sequenceNr, sequenceNr, List.of(new byte[10]));
        writer.send(new JournalRequest.Write(List.of(new JournalRequest.Accepted(event)), promise));
        return FutureConverters.asJava(promise.future()).toCompletableFuture();
    }

    @Test
    void reportsEachWriteAndFailStopAfterAFailedFsync() throws InterruptedException {
        List<Long> tookNanos = new CopyOnWriteArrayList<>();
        Runnable end = watch.onWritten(tookNanos::add);
        JournalWriter writer = new JournalWriter(
                "here", chores -> SegmentStore.open(disk(), SETTINGS, chores, _ -> {}), Runnable::run, watch);
        writer.start();

        write(writer, 1).join();
        assertEquals(1, tookNanos.size());
        assertEquals(Optional.empty(), watch.shut());

        fsyncFails = true;
        assertThrows(CompletionException.class, () -> write(writer, 2).join());
        assertTrue(watch.shut().orElseThrow().contains("restart the process"), watch.shut()::toString);

        end.run();
        writer.close();
    }
}
