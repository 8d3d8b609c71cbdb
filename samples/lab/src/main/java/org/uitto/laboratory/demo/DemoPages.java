package org.uitto.laboratory.demo;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.faults.InducedFaults;
import org.uitto.tools.clusterpage.ClusterPage;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebFiles;
import org.uitto.tools.web.WebServer;

/**
 * The cluster page with its fault buttons. The demo serves it itself, on loopback only, so it stays available when a
 * node is down.
 */
final class DemoPages {
    private DemoPages() {}

    /** Creates a cluster that runs a counter and a chat, allows the origin {@code own}, and accepts injected faults. */
    static LocalCluster newCluster(WebAddress own) {
        String settings = InducedFaults.SETTINGS + "uitto-web.origins = [\"" + own + "\"]\n";
        return LocalCluster.create(
                List.of(SampleActor.COUNTER, SampleActor.CHAT),
                new LocalCluster.Options(settings, LocalCluster.Options.QUICK_START));
    }

    /** Serves the page at {@code own} until {@code system} terminates. */
    static void serve(ActorSystem<?> system, WebAddress own, LocalCluster cluster, ManualFaults faults) {
        Map<String, WebAddress> nodes = new TreeMap<>();
        cluster.nodes()
                .forEach(node -> nodes.put(
                        node,
                        WebAddress.parse(cluster.pages(node).substring("http://".length()))
                                .orElseThrow()));
        ClusterPage page = ClusterPage.elsewhere(nodes, faults);
        List<WebAddress> pages =
                Stream.concat(nodes.values().stream(), Stream.of(own)).toList();
        WebServer.serve(
                        system,
                        own,
                        own.host(),
                        new SameOriginFilter(own, pages)
                                .around(concat(
                                        WebFiles.redirectRootTo("/cluster/"), pathPrefix("cluster", page::route))))
                .toCompletableFuture()
                .join();
    }
}
