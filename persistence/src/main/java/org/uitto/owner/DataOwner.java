package org.uitto.owner;

import com.typesafe.config.Config;
import org.apache.pekko.annotation.InternalApi;

/**
 * The owner of a plugin's data. HOCON substitutions are resolved when a configuration is loaded, so they miss later
 * overrides such as {@code parseString("uitto.node = a").withFallback(ConfigFactory.load())}. The owner is therefore
 * computed here, from the settings that the actor system runs with.
 *
 * @param name the owner; empty to accept any
 * @param asLoaded the owner according to the settings as they were loaded; the same unless they were overridden
 * @param cluster the cluster from which {@code name} is derived; empty if the name was set explicitly
 * @param node the node from which {@code name} is derived; empty if there is none or the name was set explicitly
 */
@InternalApi
public record DataOwner(String name, String asLoaded, String cluster, String node) {
    private static final String DATA_OWNER = "uitto.data-owner";
    private static final String AS_LOADED = "uitto.as-loaded.";

    /**
     * Returns the owner for a plugin.
     *
     * @param configured the plugin's setting {@code owner}
     * @param system the configuration of the actor system
     */
    public static DataOwner of(String configured, Config system) {
        if (!system.hasPath(AS_LOADED + "data-owner")
                || !configured.equals(system.getString(AS_LOADED + "data-owner"))) {
            return new DataOwner(configured, configured, "", "");
        }
        String named = system.getString(DATA_OWNER);
        if (!named.equals(derivedName(system, AS_LOADED))) {
            return new DataOwner(named, configured, "", "");
        }
        return new DataOwner(
                derivedName(system, "uitto."),
                configured,
                system.getString("uitto.cluster"),
                system.getString("uitto.node"));
    }

    private static String derivedName(Config system, String of) {
        return system.getString(of + "cluster") + "/" + system.getString(of + "node");
    }
}
