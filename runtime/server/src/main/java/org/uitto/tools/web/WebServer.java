package org.uitto.tools.web;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.tools.commandline.SettingsRefused;

/** Serves a node's pages. */
public final class WebServer {
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMillis(200);

    private WebServer() {}

    /**
     * Serves {@code route} at {@code address} until {@code system} stops.
     *
     * @param bindHost the host to bind to
     * @return a stage that fails with {@link SettingsRefused} if binding fails
     */
    public static CompletionStage<ServerBinding> serve(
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
