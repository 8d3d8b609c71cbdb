package org.uitto.tools.node;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.samples.chat.Chat;
import org.uitto.tools.commandline.SettingsRefused;
import org.uitto.tools.metrics.MonitoringRoutes;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebFiles;
import org.uitto.tools.web.WebServer;
import org.uitto.tools.web.WebSettings;

/** The web routes of a node: the cluster page, and the chat if the node runs it. */
final class NodeRoutes {
    private NodeRoutes() {}

    /**
     * Starts the web server of {@code node}, if it has a configured address.
     *
     * @return the address; fails with {@link SettingsRefused} if it cannot be bound
     */
    static CompletionStage<Optional<WebAddress>> serve(ActorSystem<?> system, String node, List<SampleActor> actors) {
        Config config = system.settings().config();
        WebSettings web = WebSettings.of(config, node);
        List<Route> routes = new ArrayList<>();
        if (actors.contains(SampleActor.CHAT)) {
            Chat chat = Chat.start(system, web);
            routes.add(pathPrefix("chat", chat::route));
        }
        if (web.own().isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        routes.add(MonitoringRoutes.clusterPage(system, web));
        WebAddress own = web.own().get();
        SameOriginFilter filter = new SameOriginFilter(own, web.pages());
        Route all = concat(
                WebFiles.redirectRootTo(actors.contains(SampleActor.CHAT) ? "/chat/" : "/cluster/"),
                routes.toArray(Route[]::new));
        return WebServer.serve(
                        system,
                        own,
                        web.bindHost().orElse(own.host()),
                        MonitoringRoutes.of(system, web),
                        filter.around(all))
                .thenApply(_ -> Optional.of(own));
    }
}
