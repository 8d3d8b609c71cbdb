package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.cluster.Sharing;
import org.uitto.log.NodeId;
import org.uitto.testkit.SeededRandom;

/** The parts of the {@link Rollouts} that only runs with a shared log have. They have their own random numbers, so a seed has the same other choices without the log. */
final class SharedLogRollouts {
    private final EntityCluster cluster;
    private final HostedTypes types;
    private final SeededRandom random;
    private final SeededRandom procedureRandom;

    SharedLogRollouts(EntityCluster cluster, HostedTypes types) {
        this.cluster = cluster;
        this.types = types;
        this.random = cluster.world().random("releases with a shared log");
        this.procedureRandom = cluster.world().random("releases of procedures");
    }

    /** Adds and removes the setting and a type. A type is added only with the setting, because the operator looks after no further group. */
    void addEdits(Set<Edit> next) {
        if (cluster.setup().sharing() == Sharing.NONE) {
            return;
        }
        if (!next.contains(Edit.ADD_SHARED_LOG)) {
            add(next, Edit.ADD_SHARED_LOG);
        } else if (random.chance(0.35)) {
            add(next, Edit.REMOVE_SHARED_LOG);
        }
        if (!next.contains(Edit.REMOVE_SHARED_LOG) && random.chance(0.7)) {
            add(next, Edit.ADD_TYPE);
        }
    }

    /** Changes or replaces the procedure, or reverses that. */
    void editProcedures(Set<Edit> next) {
        Edit edit = next.contains(Edit.REPLACE_PROCEDURE) || procedureRandom.chance(0.4)
                ? Edit.REPLACE_PROCEDURE
                : Edit.CHANGE_PROCEDURE;
        if (cluster.setup().isShared() && !next.remove(edit)) {
            add(next, edit);
        }
    }

    private void add(Set<Edit> next, Edit edit) {
        if (next.add(edit)) {
            cluster.count("RELEASE: " + edit);
        }
    }

    /** May stop all nodes at once after the setting was removed, so that only their disks show where the types are. */
    void mayRestartAll(Set<Edit> release) {
        if (release.contains(Edit.REMOVE_SHARED_LOG) && random.chance(0.5)) {
            cluster.count("RELEASE: RESTART WITHOUT THE SETTING");
            cluster.nodes().forEach(cluster::restart);
            types.checkService();
        }
    }

    /** May run some nodes or all without {@link Cart} for a while. The other types must serve meanwhile, and the log moves on. */
    void mayWithholdType(Runnable snapshots) {
        if (!cluster.setup().isShared() || random.chance(0.6)) {
            return;
        }
        cluster.awaitOperations();
        boolean isEverywhere = random.chance(0.3);
        List<NodeId> nodes = cluster.nodes().stream()
                .filter(_ -> isEverywhere || random.chance(0.5))
                .toList();
        cluster.count("RELEASE: TYPE WITHHELD");
        types.withholdCart(nodes, () -> {
            for (long left = random.between(1, 3); left > 0; left--) {
                cluster.clients().burstSoon(3);
                types.checkService();
                cluster.world().runFor(Duration.ofMillis(random.between(1, 3_000)));
                if (random.chance(0.7)) {
                    snapshots.run();
                    cluster.world().runFor(Duration.ofMillis(random.between(1, 500)));
                }
                if (random.chance(0.5)) {
                    cluster.restart(Draws.any(random, cluster.nodes()));
                }
            }
        });
    }
}
