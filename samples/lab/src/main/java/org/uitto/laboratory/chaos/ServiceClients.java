package org.uitto.laboratory.chaos;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** The clients of what a run tests: those that use it as a keyed store, and those of what else it offers. */
interface ServiceClients extends AutoCloseable {
    /** Clients of {@code service}, which send nothing yet. */
    static ServiceClients of(SampleActor service, LocalCluster cluster) {
        return switch (service) {
            case ETCD -> new EtcdClients(cluster);
            case REDIS -> new RedisClients(cluster);
            default -> system -> new KeyedStoreAccess(system, Load.ANSWER_WITHIN);
        };
    }

    /** For one client of the store, which has {@code system} if it needs one. */
    StoreAccess access(ActorSystem<?> system);

    /** Has the others begin. */
    default void start() throws InterruptedException {}

    /** Judges what these have seen; every node must be well. */
    default List<Check> checks() throws InterruptedException {
        return List.of();
    }

    @Override
    default void close() {}
}
