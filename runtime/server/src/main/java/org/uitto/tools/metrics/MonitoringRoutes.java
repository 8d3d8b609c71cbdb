package org.uitto.tools.metrics;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.reject;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.Raft;
import org.uitto.health.Live;
import org.uitto.tools.clusterpage.ClusterPage;
import org.uitto.tools.clusterpage.NodeActions;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebFiles;
import org.uitto.tools.web.WebServer;
import org.uitto.tools.web.WebSettings;

/** The routes {@code /ready}, {@code /live}, {@code /metrics} and {@code /cluster} of a node. */
public final class MonitoringRoutes {
    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(1);

    private MonitoringRoutes() {}

    /** Returns the routes for probes and scrapes; without {@code /metrics} if {@code uitto-web.metrics} is off. */
    public static Route of(ActorSystem<?> system, WebSettings web) {
        Route health = concat(pathPrefix("ready", () -> ready(system)), pathPrefix("live", () -> live(system)));
        if (!system.settings().config().getBoolean("uitto-web.metrics")) {
            return health;
        }
        Route metrics = MetricsRoute.of(system, web.pages());
        return concat(health, pathPrefix("metrics", () -> metrics));
    }

    /** Starts the cluster page and returns its route, which must be put behind a {@link SameOriginFilter}. */
    public static Route clusterPage(ActorSystem<?> system, WebSettings web) {
        Map<String, String> members = new TreeMap<>();
        system.settings()
                .config()
                .getObject("uitto.members")
                .forEach((node, address) -> members.put(node, String.valueOf(address.unwrapped())));
        ClusterPage page = ClusterPage.start(
                system,
                web.addresses(),
                web.actions() ? Optional.of(new NodeActions(Raft.get(system), members)) : Optional.empty());
        return pathPrefix("cluster", page::route);
    }

    /** Serves only these routes, at this node's address {@code own}. A failure to listen is logged. */
    public static void serve(ActorSystem<?> system, WebSettings web, WebAddress own) {
        Route pages = reject();
        try {
            Class.forName("com.fasterxml.jackson.databind.ObjectMapper"); // An optional dependency of the page.
            Route page = concat(WebFiles.redirectRootTo("/cluster/"), clusterPage(system, web));
            pages = new SameOriginFilter(own, web.pages()).around(page);
        } catch (ClassNotFoundException _) {
            system.log().warn("The cluster page is not served. Add jackson-databind to the class path.");
        }
        WebServer.serve(system, own, web.bindHost().orElse(own.host()), of(system, web), pages)
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        system.log()
                                .warn(
                                        "/metrics, /ready, /live and the cluster page are not served: {}",
                                        failure.getMessage());
                    }
                });
    }

    /**
     * The readiness probe. It accepts any {@code Host} header, so it reveals only yes or no; the {@code status} command
     * gives the reason.
     */
    private static Route ready(ActorSystem<?> system) {
        return pathEndOrSingleSlash(() -> get(() -> onSuccess(
                Raft.get(system).operations().readiness(READINESS_TIMEOUT),
                readiness -> readiness.isReady()
                        ? complete("ready\n")
                        : complete(StatusCodes.SERVICE_UNAVAILABLE, "not ready\n"))));
    }

    /** The liveness probe. An orchestrator restarts the process if it keeps failing. */
    private static Route live(ActorSystem<?> system) {
        return pathEndOrSingleSlash(() -> get(() -> onSuccess(
                new Live(Adapter.toClassic(system)).get(),
                isLive -> isLive
                        ? complete("live\n")
                        : complete(StatusCodes.SERVICE_UNAVAILABLE, "restart this process\n"))));
    }
}
