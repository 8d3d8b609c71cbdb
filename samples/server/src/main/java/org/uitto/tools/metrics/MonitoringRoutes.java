package org.uitto.tools.metrics;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.pathEndOrSingleSlash;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import com.typesafe.config.Config;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.Raft;
import org.uitto.health.Live;
import org.uitto.tools.web.WebServer;
import org.uitto.tools.web.WebSettings;

/** The routes {@code /ready}, {@code /live} and {@code /metrics} of a node. */
public final class MonitoringRoutes {
    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(1);

    private MonitoringRoutes() {}

    /** Returns the routes; without {@code /metrics} if {@code uitto-web.metrics} is off. */
    public static Route of(ActorSystem<?> system, WebSettings web) {
        Route health = concat(pathPrefix("ready", () -> ready(system)), pathPrefix("live", () -> live(system)));
        if (!system.settings().config().getBoolean("uitto-web.metrics")) {
            return health;
        }
        Route metrics = MetricsRoute.of(system, web.pages());
        return concat(health, pathPrefix("metrics", () -> metrics));
    }

    /** Serves only these routes, if the node has an address in {@code uitto-web.addresses}. A failure to listen is logged. */
    public static void serve(ActorSystem<?> system) {
        Config config = system.settings().config();
        WebSettings web = WebSettings.of(config, config.getString("uitto.node"));
        web.own()
                .ifPresent(own -> WebServer.serve(system, own, web.bindHost().orElse(own.host()), of(system, web))
                        .whenComplete((binding, failure) -> {
                            if (failure != null) {
                                system.log()
                                        .warn("/metrics, /ready and /live are not served: {}", failure.getMessage());
                            }
                        }));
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
