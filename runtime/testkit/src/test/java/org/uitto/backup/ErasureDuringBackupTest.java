package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.backup.DiaryCluster.TIMEOUT;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.backup.KeeperMessage.GetEntries;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.testkit.internal.world.World;

/** Tests that a backup never restores an entity without the events that an erasure has removed while it was being written. */
class ErasureDuringBackupTest {
    private static final String TYPE = "Coupon";
    private static final int LINES = 100;

    @TempDir
    private Path folder = Path.of("");

    private final DiaryCluster cluster = new DiaryCluster(World.ofSeed(1), 3, "");
    private final SimulatedEntityType<Diary.Write> coupons = cluster.type(TYPE);

    @BeforeEach
    void writeBeyondASnapshot() {
        cluster.release(TYPE);
        write("victim", "secret");
        IntStream.range(0, LINES).forEach(_ -> write("other", "x".repeat(1_000)));
    }

    private void write(String id, String line) {
        cluster.platform.join(cluster.write(TYPE, id, line));
    }

    private void erase() {
        cluster.platform.join(coupons.erasure().erase(coupons.typeKey(), "victim", TIMEOUT));
    }

    /** Runs {@code action} before the backup first reads the event history of the type's first group, and restores that backup. */
    private DiaryCluster restoreBackupAround(Runnable action) throws IOException {
        BackupCluster real = cluster.client.operations().backups().cluster();
        AtomicBoolean hasRun = new AtomicBoolean();
        BackupCluster observed = (BackupCluster) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BackupCluster.class}, (_, method, arguments) -> {
                    if (method.getName().equals("ask") && readsHistory(arguments[1]) && !hasRun.getAndSet(true)) {
                        action.run();
                    }
                    return method.invoke(real, arguments);
                });
        Path file = folder.resolve("backup.uitto");
        new BackupJob(cluster.actors, observed, new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT)).run();
        assertTrue(hasRun.get());
        return DiaryCluster.restore(BackupChain.endingWith(file), TYPE);
    }

    @SuppressWarnings("unchecked") // The type of the argument of BackupCluster.ask.
    private boolean readsHistory(Object request) {
        return ((Function<ActorRef<Object>, KeeperMessage>) request).apply(cluster.actors.deadLetters())
                        instanceof GetEntries entries
                && entries.lastIndex() == GetEntries.EVENT_HISTORY
                && entries.group().value().equals("entities-" + TYPE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theBackupHasTheErasure(boolean isPurged) throws IOException {
        DiaryCluster restored = restoreBackupAround(() -> {
            erase();
            if (isPurged) {
                cluster.platform.join(coupons.erasure().awaitCompletion(coupons.typeKey(), "victim", TIMEOUT));
            }
        });

        Map<String, List<String>> lines = restored.linesOf(TYPE);
        assertEquals(List.of("other"), List.copyOf(lines.keySet()));
        assertEquals(LINES, lines.getOrDefault("other", List.of()).size());
    }

    @Test
    void theOwnerHasTheErasureIfItIsCopiedBeforeTheFormerOwner() throws IOException {
        cluster.platform.join(coupons.move(Optional.of("main"), TIMEOUT));

        DiaryCluster restored = restoreBackupAround(this::erase);

        assertEquals(new Diary.Summary(0, ""), restored.platform.join(restored.write(TYPE, "victim", "")));
        assertEquals(
                LINES, restored.platform.join(restored.write(TYPE, "other", "")).count());
    }

    @Test
    void anEarlierErasureDoesNotExtendTheBackup() throws IOException {
        erase();

        DiaryCluster restored = restoreBackupAround(() -> write("later", "line"));

        assertEquals(List.of("other"), List.copyOf(restored.linesOf(TYPE).keySet()));
    }
}
