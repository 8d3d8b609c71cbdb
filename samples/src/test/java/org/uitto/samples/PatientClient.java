package org.uitto.samples;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.commandline.ActorSystems;

/** Clients whose commands wait for whoever leads, however long a busy machine takes to elect one. */
public final class PatientClient {
    private static final Config PATIENT = ConfigFactory.parseString("uitto.proxy.give-up-after = 120 s");

    private PatientClient() {}

    /** One of {@code cluster}. */
    public static ActorSystem<Void> of(LocalCluster cluster) {
        return of(cluster, ConfigFactory.empty());
    }

    /** One of {@code cluster}, with settings of its {@code own}. */
    public static ActorSystem<Void> of(LocalCluster cluster, Config own) {
        return ActorSystems.startClient(
                own.withFallback(PATIENT).withFallback(ActorSystems.load(cluster.clientConfig())));
    }
}
