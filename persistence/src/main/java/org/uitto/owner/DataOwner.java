package org.uitto.owner;

import com.typesafe.config.Config;
import org.apache.pekko.annotation.InternalApi;

/**
 * Whose data a plugin keeps. Settings that are made of others are put together when a configuration is loaded. What is laid over
 * it afterwards, as in {@code parseString("uitto.node = a").withFallback(ConfigFactory.load())}, comes too late for them: so the
 * owner is made here, of the settings that the actor system runs with.
 *
 * @param name whose they are; empty for anyone's
 * @param asLoaded whose they are by the settings as they were loaded; the same unless some were laid over them
 * @param cluster the cluster that {@code name} is made of; empty if it was set itself
 * @param node the node that {@code name} is made of; empty if there is none, or if it was set itself
 */
@InternalApi
public record DataOwner(String name, String asLoaded, String cluster, String node) {
    private static final String DATA_OWNER = "uitto.data-owner";
    private static final String AS_LOADED = "uitto.as-loaded.";

    /**
     * The owner for a plugin.
     *
     * @param configured the plugin's own setting {@code owner}
     * @param system all settings of the actor system
     */
    public static DataOwner of(String configured, Config system) {
        if (!system.hasPath(AS_LOADED + "data-owner")
                || !configured.equals(system.getString(AS_LOADED + "data-owner"))) {
            return new DataOwner(configured, configured, "", "");
        }
        String named = system.getString(DATA_OWNER);
        if (!named.equals(made(system, AS_LOADED))) {
            return new DataOwner(named, configured, "", "");
        }
        return new DataOwner(
                made(system, "uitto."), configured, system.getString("uitto.cluster"), system.getString("uitto.node"));
    }

    private static String made(Config system, String of) {
        return system.getString(of + "cluster") + "/" + system.getString(of + "node");
    }
}
