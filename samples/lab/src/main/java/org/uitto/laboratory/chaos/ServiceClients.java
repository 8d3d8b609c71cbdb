package org.uitto.laboratory.chaos;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;

/** The clients of the system under test: key-value clients, and clients of its other features. */
interface ServiceClients extends AutoCloseable {
    /** Creates the clients of {@code service} without starting them. */
    static ServiceClients of(SampleActor service, LocalCluster cluster) {
        return switch (service) {
            case ETCD -> new EtcdClients(cluster);
            case REDIS -> new RedisClients(cluster);
            case KV_ENTITIES -> system -> KeyedStoreConnection.toEntities(system, WorkloadClientThreads.REPLY_TIMEOUT);
            default -> system -> KeyedStoreConnection.toActor(system, WorkloadClientThreads.REPLY_TIMEOUT);
        };
    }

    /** Creates the access for one key-value client, which may use {@code system}. */
    StoreConnection access(ActorSystem<?> system);

    /** Starts the clients of the other features. */
    default void start() throws InterruptedException {}

    /** Checks the observations of those clients; all nodes must be healthy. */
    default List<PropertyCheckResult> checks() throws InterruptedException {
        return List.of();
    }

    @Override
    default void close() {}
}
