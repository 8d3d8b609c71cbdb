package org.uitto.internal.hosting;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.folder.internal.PrivateFolders;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.internal.replica.JoinGuard;

/**
 * The record, outside its disk, that a restored sole member must not restore again. If it loses that disk while its peers are down, nothing else
 * shows that newer data exists, so it adds no member until the record exists. The record is any object of the cluster in its backup location or,
 * without one, an object in {@code uitto.backup.restore-from}. A node that stays alone does not write the latter.
 */
final class RestoreMarker {
    /** Sorts after all restore points, so that a listing can skip them. */
    private static final String PREFIX = "restored-";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

    private final NodeEnvironment environment;
    private final Config config;
    private final String source;
    private final String node;
    private final String name;

    private final AtomicBoolean isRecording = new AtomicBoolean();
    private volatile boolean isRecorded;

    /** The failure of the last attempt, until a request has been refused with it. */
    private final AtomicReference<Optional<String>> failure = new AtomicReference<>(Optional.empty());

    private RestoreMarker(NodeEnvironment environment) {
        this.environment = environment;
        this.config = environment.system().settings().config();
        this.source = BackupSettings.normalize(config.getString(BackupSettings.RESTORE_FROM));
        this.node = config.getString("uitto.cluster") + "/"
                + environment.settings().node().orElseThrow().value() + " at "
                + environment.settings().self().orElseThrow();
        // Another time is a deliberate new restore.
        String restore = node + "\n" + config.getString(BackupSettings.RESTORE_AT);
        this.name = PREFIX + UUID.nameUUIDFromBytes(restore.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the marker of the restoring node; empty if its settings name other nodes, which it can ask instead. */
    static Optional<RestoreMarker> of(NodeEnvironment environment) {
        return environment.settings().contacts().size() == 1
                ? Optional.of(new RestoreMarker(environment))
                : Optional.empty();
    }

    /** Returns whether a cluster has written to {@code location}. Blocks. */
    static boolean isUsed(String location, Config config) throws IOException {
        try (ObjectStore store = ObjectStore.open(location, config)) {
            return store.list("").keySet().stream()
                    .anyMatch(object -> object.startsWith(BackupSettings.OWNER)
                            || BackupSettings.POINT.matcher(object).matches());
        }
    }

    /** Throws if the object in {@code restore-from} exists. Blocks. */
    void requireAbsent() throws IOException {
        try (ObjectStore store = ObjectStore.open(source, config)) {
            if (store.list(PREFIX).containsKey(name)) {
                throw new IOException(
                        "This node was restored before, and other nodes have joined it, whose data may be newer than the backup."
                                + " To rejoin them, list them in uitto.contact-points. To restore again, delete their data and "
                                + source + "/" + name + ".");
            }
        }
    }

    /** Makes the record before this node adds a member, or as soon as it knows another node. */
    void recordBeforeJoins() {
        JoinGuard.get(environment.system()).set(this::refusal);
        checkAfter(POLL_INTERVAL);
    }

    /** Starts an attempt, whose result is the reply to a later request. Clients repeat a request that finds the leader busy. */
    private Optional<MembershipOutcome> refusal() {
        if (isRecorded) {
            return Optional.empty();
        }
        Optional<String> reason = failure.getAndSet(Optional.empty());
        if (reason.isPresent()) {
            return Optional.of(new MembershipOutcome(MembershipOutcome.Result.REFUSED, Optional.empty(), reason.get()));
        } else if (isRecording.compareAndSet(false, true)) {
            environment
                    .system()
                    .dispatchers()
                    .lookup(DispatcherSelector.blocking())
                    .execute(() -> {
                        failure.set(record());
                        isRecording.set(false);
                    });
        }
        return Optional.of(new MembershipOutcome(
                MembershipOutcome.Result.BUSY, Optional.empty(), reason("has not yet written to")));
    }

    private String reason(String problem) {
        return "The restored node " + node + " " + problem + " "
                + BackupSettings.of(config).map(BackupSettings::location).orElse(source)
                + ". It adds no member until then, because it would restore the old backup again if it lost its disk."
                + " Give it write access, or restart it without " + BackupSettings.RESTORE_FROM + ".";
    }

    /** Returns the reason of a failure. Blocks. */
    private synchronized Optional<String> record() {
        try {
            Optional<BackupSettings> backups = BackupSettings.of(config);
            if (!isRecorded && backups.isEmpty()) {
                write();
            }
            isRecorded = isRecorded || backups.isEmpty() || isUsed(backups.get().location(), config);
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(reason("must first write to") + " Cause: " + e);
        }
    }

    private void checkAfter(Duration delay) {
        ActorSystem<?> system = environment.system();
        if (!environment.watcher().isSystemTerminating()) {
            system.scheduler()
                    .scheduleOnce(delay, this::check, system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
    }

    private void check() {
        if (environment.registry().value().current().count() < 2) {
            checkAfter(POLL_INTERVAL);
            return;
        }
        record().ifPresent(reason -> environment.log().error("{}", reason));
        if (!isRecorded) {
            checkAfter(RETRY_DELAY);
        }
    }

    private void write() throws IOException {
        Path file = PrivateFolders.create(BackupSettings.workDirectory(config)).resolve(name);
        try (ObjectStore store = ObjectStore.open(source, config)) {
            Set<String> objects = store.list("").keySet();
            if (objects.isEmpty()) { // It may be unmounted, and return without the object.
                throw new IOException(source + " is empty or missing.");
            } else if (!objects.contains(name)) {
                store.create(
                        name, Files.writeString(file, "Other nodes have joined the restored node " + node + ".\n"));
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
