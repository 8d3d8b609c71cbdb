package org.uitto.samples.peers;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nodes of a benchmarked cluster, which uses the unmodified settings of {@code config/cluster.conf}. Node ids are
 * a, b and so on.
 *
 * @param contacts the {@code host:port} of each node, indexed from 0
 */
public record PeerCluster(List<String> contacts) {
    public PeerCluster {
        contacts = List.copyOf(contacts);
    }

    private static String id(int node) {
        return String.valueOf((char) ('a' + node));
    }

    /** Returns the settings of a node whose data is in {@code folder}. */
    Config nodeSettings(int node, Path folder) {
        String address = contacts.get(node);
        int colon = address.lastIndexOf(':');
        return settings("""
            uitto.node = %s
            uitto.journal.directory = "%s"
            uitto.snapshot-store.directory = "%s"
            pekko.remote.artery.canonical { hostname = "%s", port = %s }
            """.formatted(
                        id(node),
                        folder.resolve("journal"),
                        folder.resolve("snapshots"),
                        address.substring(0, colon),
                        address.substring(colon + 1)));
    }

    /** The settings of a client on this machine. */
    Config clientSettings() {
        return settings("pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }");
    }

    private Config settings(String own) {
        String members = IntStream.range(0, contacts.size())
                .mapToObj(node -> id(node) + " = \"" + contacts.get(node) + "\"")
                .collect(Collectors.joining(", ", "uitto.members = null\nuitto.members { ", " }\n"));
        return ConfigFactory.load(ConfigFactory.parseString(members + own)
                .withFallback(ConfigFactory.parseResources("config/cluster.conf"))
                .withFallback(ConfigFactory.parseResources("application.conf")));
    }
}
