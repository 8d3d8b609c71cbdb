package org.uitto.samples;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.tools.commandline.ActorSystems;

/** Creates clients with a long command timeout, which outlasts an election on a busy machine. */
public final class LongTimeoutClient {
    private static final Config LONG_TIMEOUT = ConfigFactory.parseString("uitto.proxy.give-up-after = 120 s");

    private LongTimeoutClient() {}

    /** Starts a client of {@code cluster}. */
    public static ActorSystem<Void> of(LocalCluster cluster) {
        return of(cluster, ConfigFactory.empty());
    }

    /** Starts a client of {@code cluster} with the additional settings {@code overrides}. */
    public static ActorSystem<Void> of(LocalCluster cluster, Config overrides) {
        return ActorSystems.startClient(
                overrides.withFallback(LONG_TIMEOUT).withFallback(ActorSystems.load(cluster.clientConfig())));
    }
}
