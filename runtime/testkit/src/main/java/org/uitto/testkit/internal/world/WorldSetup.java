package org.uitto.testkit.internal.world;

import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;

/** Passes the world to the components that Pekko creates by reflection. */
public final class WorldSetup extends Setup {
    private final World world;

    WorldSetup(World world) {
        this.world = world;
    }

    /** Returns the world of the system with these settings. */
    public static World worldOf(ActorSystem.Settings settings) {
        return settings.setup()
                .get(WorldSetup.class)
                .orElseThrow(() -> new IllegalStateException("The actor system is not part of a simulated world:"
                        + " uitto-simulation.conf is for systems that World.boot starts"))
                .world;
    }
}
