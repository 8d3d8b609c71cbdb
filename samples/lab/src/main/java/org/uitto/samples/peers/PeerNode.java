package org.uitto.samples.peers;

import java.nio.file.Path;
import java.util.Arrays;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.tools.commandline.ActorSystems;

/** A node of a benchmarked cluster. It runs until its process exits. */
public final class PeerNode {
    private PeerNode() {}

    /**
     * Runs a node. The arguments are its number (from 0), its data directory, and the {@code host:port} of each node.
     */
    public static void main(String[] args) {
        start(
                new PeerCluster(Arrays.asList(args).subList(2, args.length)),
                Integer.parseInt(args[0]),
                Path.of(args[1]));
    }

    /** Starts a node in this process, with its data in {@code folder}. */
    public static void start(PeerCluster cluster, int node, Path folder) {
        ActorSystem<Void> system = ActorSystems.start(cluster.nodeSettings(node, folder), Behaviors.empty());
        SampleActor.LEDGER.start(system);
    }
}
