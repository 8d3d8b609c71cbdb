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
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;

/**
 * An object in {@code uitto.backup.restore-from} which records that other nodes have joined a restored sole member. If that member loses its disk
 * while they are down, and has no backup location, nothing else shows that newer data exists. A node that stays alone writes nothing.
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

    /** Returns the marker of the restoring node; empty if its settings name other nodes or a location, which it can ask instead. */
    static Optional<RestoreMarker> of(NodeEnvironment environment) {
        return environment.settings().contacts().size() == 1
                        && BackupSettings.of(environment.system().settings().config())
                                .isEmpty()
                ? Optional.of(new RestoreMarker(environment))
                : Optional.empty();
    }

    /** Throws if the marker exists. Blocks. */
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

    /** Writes the marker in the background, as soon as this node knows another. */
    void writeWhenJoined() {
        checkAfter(POLL_INTERVAL);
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
        try {
            write();
        } catch (IOException | IllegalArgumentException e) {
            environment
                    .log()
                    .error(
                            "Cannot record in {} that other nodes have joined this one. If it lost its disk while they are down, it would restore the old backup again. Remove {}, or set {}. Cause: {}",
                            source,
                            BackupSettings.RESTORE_FROM,
                            BackupSettings.LOCATION,
                            e.toString());
            checkAfter(RETRY_DELAY);
        }
    }

    private void write() throws IOException {
        Path file =
                Files.createDirectories(BackupSettings.workDirectory(config)).resolve(name);
        try (ObjectStore store = ObjectStore.open(source, config)) {
            Set<String> objects = store.list("").keySet();
            if (!objects.isEmpty() && !objects.contains(name)) { // A deleted location is not created again.
                store.create(
                        name, Files.writeString(file, "Other nodes have joined the restored node " + node + ".\n"));
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
