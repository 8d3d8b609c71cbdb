package org.uitto.tools.clusterpage;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.handleWebSocketMessages;
import static org.apache.pekko.http.javadsl.server.Directives.parameterOptional;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.Raft;
import org.uitto.tools.web.WebAddress;
import org.uitto.tools.web.WebFiles;

/** The cluster page, served by a node or by a separate process. It is read-only unless actions are enabled. */
public final class ClusterPage {
    /** The maximum number of connected browsers. */
    static final int MAX_SESSIONS = 100;

    private static final int MAX_GROUP_LENGTH = 200;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration BACKPRESSURE_TIMEOUT = Duration.ofSeconds(10);
    private static final List<String> FILES = List.of(
            "tokens.css",
            "cluster.css",
            "cluster.js",
            "feed.js",
            "model.js",
            "ring.js",
            "charts.js",
            "actions.js",
            "icon.svg");

    private final Optional<Raft> member;
    private final Map<String, WebAddress> nodes;
    private final Optional<ActionRoute> actions;
    private final NodeHistory record = new NodeHistory();
    private final AtomicInteger sessions = new AtomicInteger();

    private ClusterPage(Optional<Raft> member, Map<String, WebAddress> nodes, Optional<PageActions> actions) {
        this.member = member;
        this.nodes = new TreeMap<>(nodes);
        this.actions = actions.map(ActionRoute::new);
    }

    /**
     * Starts collecting the page's data, by polling each local replica for its status once per second.
     *
     * @param system a member
     * @param nodes the web address of each node; the page collects data from all of them
     * @param actions the actions that the page offers; empty for a read-only page
     */
    public static ClusterPage start(
            ActorSystem<?> system, Map<String, WebAddress> nodes, Optional<PageActions> actions) {
        ClusterPage page = new ClusterPage(Optional.of(Raft.get(system)), nodes, actions);
        Raft.get(system)
                .dependOn(
                        system.systemActorOf(HistoryRecorder.create(page.record), "uitto-cluster-page", Props.empty()));
        return page;
    }

    /**
     * Creates the page for a process that is not a member. The nodes must allow its origin, see
     * {@code uitto-web.origins}.
     *
     * @param nodes the web address of each node
     * @param actions the actions that the page offers
     */
    public static ClusterPage elsewhere(Map<String, WebAddress> nodes, PageActions actions) {
        return new ClusterPage(Optional.empty(), nodes, Optional.of(actions));
    }

    /**
     * Returns the route of the page and of this node's data feed. Put it behind a filter such as
     * {@link org.uitto.tools.web.SameOriginFilter}.
     */
    public Route route() {
        List<Route> more = new ArrayList<>();
        member.ifPresent(raft -> more.add(path("socket", () -> socket(raft))));
        actions.ifPresent(offered -> more.add(pathPrefix("actions", offered::route)));
        more.add(WebFiles.of("cluster", FILES));
        return concat(path("nodes", this::nodes), more.toArray(Route[]::new));
    }

    private Route nodes() {
        ObjectNode json = PageJson.object().put("hasActions", actions.isPresent());
        ArrayNode list = json.putArray("nodes");
        nodes.forEach((id, address) -> list.addObject().put("id", id).put("url", address.url()));
        return get(() -> complete(StatusCodes.OK, HttpEntities.create(ContentTypes.APPLICATION_JSON, json.toString())));
    }

    private Route socket(Raft raft) {
        return parameterOptional("group", group -> {
            if (group.orElse("").length() > MAX_GROUP_LENGTH) {
                return complete(
                        StatusCodes.BAD_REQUEST, "A group name must have at most " + MAX_GROUP_LENGTH + " characters.");
            } else if (sessions.get() >= MAX_SESSIONS) {
                return complete(
                        StatusCodes.SERVICE_UNAVAILABLE,
                        "This node has reached its limit of " + MAX_SESSIONS
                                + " browsers. Close a page, or retry later.");
            }
            return handleWebSocketMessages(flow(raft, group.orElse("")));
        });
    }

    /** A one-way feed. The page never sends anything, so any incoming message closes the connection. */
    private Flow<Message, Message, NotUsed> flow(Raft raft, String group) {
        Sink<Message, NotUsed> fromBrowser =
                Flow.of(Message.class).takeWhile(_ -> false).to(Sink.ignore());
        Source<Message, NotUsed> toBrowser = Source.fromMaterializer((_, _) -> watch(raft, group))
                .map(update -> (Message) TextMessage.create(update))
                .backpressureTimeout(BACKPRESSURE_TIMEOUT)
                .mapMaterializedValue(_ -> NotUsed.getInstance());
        return Flow.fromSinkAndSourceCoupled(fromBrowser, toBrowser);
    }

    private Source<String, NotUsed> watch(Raft raft, String group) {
        BrowserSession session = new BrowserSession(raft, record, group);
        sessions.incrementAndGet();
        return Source.tick(Duration.ZERO, POLL_INTERVAL, NotUsed.getInstance())
                .map(_ -> session.update(System.nanoTime(), System.currentTimeMillis()))
                .filter(Optional::isPresent)
                .map(Optional::get)
                .watchTermination((_, done) -> {
                    done.whenCompleteAsync(
                            (_, _) -> {
                                session.close();
                                sessions.decrementAndGet();
                            },
                            Runnable::run);
                    return NotUsed.getInstance();
                });
    }
}
