package org.uitto.tools.web;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.access.internal.ListeningHost;
import org.uitto.tools.commandline.SettingsRefused;

/** Serves a node's pages. */
public final class WebServer {
    private static final String TRUSTED_NETWORK = "uitto-web.trusted-network";
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMillis(200);

    private WebServer() {}

    /**
     * Serves {@code pages}, which have no authentication, at {@code address} until {@code system} stops.
     *
     * @param bindHost the host to bind to
     * @return a stage that fails with {@link SettingsRefused} if binding fails, or if {@code bindHost} is beyond loopback on a network
     *     that is not declared trusted
     */
    public static CompletionStage<ServerBinding> serve(
            ActorSystem<?> system, WebAddress address, String bindHost, Route pages) {
        return isExposed(system, bindHost)
                ? CompletableFuture.failedStage(new SettingsRefused(refusal(bindHost)))
                : bind(system, address, bindHost, pages);
    }

    /** Serves {@code probes} on any network. Where the other overload refuses to listen, {@code pages} reply with 403 instead. */
    public static CompletionStage<ServerBinding> serve(
            ActorSystem<?> system, WebAddress address, String bindHost, Route probes, Route pages) {
        if (!isExposed(system, bindHost)) {
            return bind(system, address, bindHost, concat(probes, pages));
        }
        String refusal = refusal(bindHost);
        system.log().info("Only probes and metrics are served. {}", refusal);
        return bind(system, address, bindHost, concat(probes, complete(StatusCodes.FORBIDDEN, refusal + "\n")));
    }

    private static boolean isExposed(ActorSystem<?> system, String bindHost) {
        return new ListeningHost(bindHost).isOpenToOthers()
                && !system.settings().config().getBoolean(TRUSTED_NETWORK);
    }

    private static String refusal(String bindHost) {
        return "The web pages have no authentication, and would be open to the network at "
                + new ListeningHost(bindHost)
                + ". Set uitto-web.bind-hostname = \"127.0.0.1\", behind a proxy with authentication and TLS. Or, if everyone who can"
                + " reach the port may use them, set " + TRUSTED_NETWORK + " = on. See docs/operate/security.md.";
    }

    private static CompletionStage<ServerBinding> bind(
            ActorSystem<?> system, WebAddress address, String bindHost, Route route) {
        return Http.get(system)
                .newServerAt(bindHost, address.port())
                .bind(route)
                .thenApplyAsync(
                        binding -> binding.addToCoordinatedShutdown(SHUTDOWN_TIMEOUT, system),
                        system.executionContext())
                .exceptionally(failure -> {
                    throw new SettingsRefused(
                            "uitto-web.addresses: can't listen at " + bindHost + ":" + address.port()
                                    + " for the pages: " + failure.getMessage()
                                    + ". Is another process using the port? Stop it, or give this node's pages another address in the configuration of every node.");
                });
    }
}
