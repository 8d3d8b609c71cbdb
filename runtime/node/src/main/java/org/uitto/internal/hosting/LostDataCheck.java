package org.uitto.internal.hosting;

import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.uitto.backup.internal.BackupSettings;
import org.uitto.backup.internal.ObjectStore;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.CensusTaker;
import org.uitto.internal.census.GroupCopy;

/**
 * Keeps a node without data from bootstrapping a group while no other node has data either, and its backup location has restore points. Such
 * nodes have lost their disks, or use the location of another cluster. Thread-safe.
 */
final class LostDataCheck {
    private static final Duration CENSUS_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final NodeEnvironment environment;
    private final CensusTaker census;
    private final Config config;
    private final Optional<String> location;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean hasPassed;
    private volatile Optional<String> refusal = Optional.empty();

    LostDataCheck(NodeEnvironment environment, CensusTaker census) {
        this.environment = environment;
        this.census = census;
        this.config = environment.system().settings().config();
        this.location = environment.backupLocation();
        this.hasPassed = location.isEmpty();
    }

    /** Returns whether this node, which has no data, may bootstrap groups. The first call starts the check, which repeats until it passes. */
    boolean allowsBootstrap() {
        if (!hasPassed && isChecking.compareAndSet(false, true)) {
            checkAfter(Duration.ZERO);
        }
        return hasPassed;
    }

    /** Returns why this node bootstraps no group, as text for the operator. */
    Optional<String> refusal() {
        return refusal;
    }

    private void checkAfter(Duration delay) {
        if (!environment.watcher().isSystemTerminating()) {
            var system = environment.system();
            system.scheduler()
                    .scheduleOnce(delay, this::check, system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
    }

    /** The location comes first: a cluster that has written a point meanwhile then shows its data in the census. */
    private void check() {
        Optional<String> problem = problemOf(location.orElseThrow());
        if (problem.isEmpty()) {
            pass();
            return;
        }
        Set<String> nodes = new TreeSet<>(environment.registry().contacts());
        nodes.add(environment.settings().self().orElseThrow().toString());
        census.take(nodes, CensusScope.ALL, CENSUS_TIMEOUT).whenComplete((found, failure) -> {
            if (failure == null && found.hasData()) {
                pass();
                return;
            } else if (failure == null && !mayHaveData(found)) {
                refuse(problem.get());
            }
            checkAfter(INTERVAL);
        });
    }

    private static boolean mayHaveData(Census found) {
        return !found.unresponsive().isEmpty()
                || found.responsive().stream()
                        .anyMatch(node -> !node.groups(GroupCopy::mayHaveData).isEmpty());
    }

    /** Blocks. */
    private Optional<String> problemOf(String target) {
        try (ObjectStore store = ObjectStore.open(target, config)) {
            return store.list("").keySet().stream().noneMatch(BackupSettings.POINT.asMatchPredicate())
                    ? Optional.empty()
                    : Optional.of("the backup location " + target
                            + " has restore points. If the nodes have lost their volumes, mount these again."
                            + " To restore the backups, set " + BackupSettings.RESTORE_FROM + " to that location, and "
                            + BackupSettings.LOCATION
                            + " to a new one. To start an empty cluster, only give it a new "
                            + BackupSettings.LOCATION);
        } catch (IOException | RuntimeException e) {
            return Optional.of("the backup location " + target
                    + " cannot be read, and may have restore points. Make it readable, or correct "
                    + BackupSettings.LOCATION + ". Cause: " + e);
        }
    }

    private void pass() {
        refusal = Optional.empty();
        hasPassed = true;
    }

    private void refuse(String problem) {
        String text = "This cluster does not bootstrap: no node has data, but " + problem;
        if (refusal.isEmpty()) {
            environment.log().error("{}.", text);
        }
        refusal = Optional.of(text);
    }
}
