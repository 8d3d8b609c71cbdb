package org.uitto.laboratory.bank;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.server.Route;
import org.uitto.tools.web.SameOriginFilter;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebFiles;
import org.uitto.tools.web.WebServer;

/** The page that shows the accounts. The command serves it itself, so it stays available when a node is down. */
final class BankPage {
    private static final List<String> FILES = List.of("tokens.css", "bank.css", "bank.js", "icon.svg");

    private BankPage() {}

    /**
     * Serves the page at {@code own} until {@code system} terminates.
     *
     * @param clusterPage the URL of a node's cluster page
     */
    static CompletionStage<?> serve(ActorSystem<?> system, WebAddress own, BankResults results, String clusterPage) {
        Route state = path(
                "books",
                () -> get(() -> complete(HttpEntities.create(
                        ContentTypes.APPLICATION_JSON,
                        results.toJson().put("clusterPage", clusterPage).toString()))));
        Route page = concat(state, WebFiles.of("bank", FILES));
        Route all = concat(WebFiles.redirectRootTo("/bank/"), pathPrefix("bank", () -> page));
        return WebServer.serve(system, own, own.host(), new SameOriginFilter(own, List.of(own)).around(all));
    }
}
