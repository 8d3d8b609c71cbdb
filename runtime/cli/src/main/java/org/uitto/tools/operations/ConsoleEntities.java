package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityInspection;
import org.uitto.entity.EntityPage;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.ExportPage;
import org.uitto.entity.internal.rebuild.FailedEntityException;
import org.uitto.kryo.StoredValue;
import org.uitto.log.GroupId;
import org.uitto.tools.console.ConsoleServer;
import org.uitto.tools.console.QueryString;

/**
 * Reads entities and views for the console, one page at a time. The nodes' JSON is passed on as strings, because a browser's parser would round
 * large numbers and reorder fields. Thread-safe; blocks.
 */
final class ConsoleEntities {
    private static final int PAGE_SIZE = 50;

    /** The events of an entity are found by reading the history of its whole group. */
    private static final Duration HISTORY_TIME = Duration.ofMinutes(2);

    /** Protects the browser. */
    private static final int MAX_STATE_CHARS = 16_000_000;

    private final ActorSystem<?> system;
    private final ClusterSharding sharding;
    private final ConsoleMonitor monitor;
    private final Duration timeout;

    ConsoleEntities(ActorSystem<?> system, ConsoleMonitor monitor) {
        this.system = system;
        this.sharding = ClusterSharding.get(system);
        this.monitor = monitor;
        this.timeout = monitor.readTimeout();
    }

    /** Counts all types in parallel. One that is unavailable gets an error. */
    ObjectNode types() {
        ClusterView view = monitor.view();
        List<CompletableFuture<ObjectNode>> types = TypeScans.typesIn(view).stream()
                .map(type -> limited(CompletableFuture.completedFuture(type)
                                .thenCompose(name -> login(keyOf(view, name)))
                                .thenCompose(EntityExport::count))
                        .thenApply(count -> jsonObject().put("count", count))
                        .exceptionally(failure -> jsonObject().put("error", ConsoleServer.describe(failure)))
                        .thenApply(line -> line.put("name", type)))
                .toList();
        return jsonObject()
                .putPOJO("types", types.stream().map(CompletableFuture::join).toList());
    }

    ObjectNode ids(QueryString request) {
        EntityTypeKey<?> key = keyOf(request);
        await(login(key));
        EntityPage page = await(sharding.entityIds(key, request.optional("after"), PAGE_SIZE, timeout));
        return jsonObject()
                .putPOJO("ids", page.entityIds())
                .putPOJO("previews", previews(key, page.entityIds()))
                .put("next", page.next().orElse(null));
    }

    /** Returns the owner of a unique key as a page of {@link #ids}. */
    ObjectNode owner(QueryString request) {
        EntityTypeKey<?> key = keyOf(request);
        request.required("key");
        List<String> ids = new UniqueKeySearch(EntityInspection.constraintsOf(system, key), timeout)
                .ownerOf(request.required("unique"), request.all("key")).stream()
                        .toList();
        return jsonObject()
                .putPOJO("ids", ids)
                .putPOJO("previews", previews(key, ids))
                .putNull("next")
                .put("hint", UniqueKeySearch.HINT);
    }

    /** Returns those that are read in time, so that large states or an unavailable group do not cost the list. */
    private List<ObjectNode> previews(EntityTypeKey<?> key, List<String> ids) {
        return EntityInspection.exportOf(system, key)
                .states(ids)
                .mapConcat(ExportPage::lines)
                .map(StatePreview::of)
                .takeWithin(timeout.dividedBy(3))
                .recoverWithRetries(1, Throwable.class, Source::empty)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
    }

    /** Returns a pending message as the {@code json} of a view's row, which only groups of entities write, and as {@code text}. */
    ObjectNode messageContent(QueryString request) {
        ClusterView view = monitor.view();
        GroupId group = new GroupId(request.required("group"));
        view.notFoundMessage(group).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
        Pair<byte[], String> content =
                await(Raft.get(system).operations().messages().content(group.value(), request.required("id"), timeout));
        return jsonObject()
                .put("text", content.second())
                .put(
                        "json",
                        SliceOwners.typeOf(group.value())
                                .filter(_ -> content.first().length > 0)
                                .map(type -> await(
                                        EntityInspection.exportOf(system, EntityTypeKey.create(Object.class, type))
                                                .value(content.first())))
                                .orElse(null));
    }

    ObjectNode entity(QueryString request) {
        EntityTypeKey<?> key = keyOf(request);
        Optional<String> line = await(EntityInspection.exportOf(system, key).state(request.required("id")));
        if (line.orElse("").length() > MAX_STATE_CHARS) {
            throw new IllegalStateException(
                    "The state is too large for a browser. Read it with \"uitto export " + key.name() + "\".");
        }
        return jsonObject().put("json", line.orElse(null));
    }

    /** Returns the state before the event on which an entity has failed, or its current state if it has recovered. */
    ObjectNode lastGoodState(QueryString request) {
        EntityInspection inspection = EntityInspection.of(system, keyOf(request));
        try {
            return jsonObject()
                    .put("json", await(inspection.state(request.required("id"))).orElse(null));
        } catch (CompletionException e) {
            if (e.getCause() instanceof FailedEntityException failed) {
                return jsonObject().put("json", failed.lastGoodState().orElse(null));
            }
            throw e;
        }
    }

    ObjectNode events(QueryString request) {
        String skip = request.optional("skip").orElse("0");
        if (!skip.matches("\\d{1,15}")) {
            throw new IllegalArgumentException(
                    "The parameter \"skip\" must be a number of events, but is \"" + skip + "\".");
        }
        long first = Long.parseLong(skip);
        List<String> lines = collect(
                EntityInspection.of(system, keyOf(request))
                        .events(request.required("id"))
                        .drop(first)
                        .take(PAGE_SIZE + 1L),
                timeout.plus(HISTORY_TIME));
        return jsonObject()
                .putPOJO("lines", lines.stream().limit(PAGE_SIZE).toList())
                .put("next", lines.size() > PAGE_SIZE ? first + PAGE_SIZE : null);
    }

    ObjectNode rows(QueryString request) {
        EntityTypeKey<?> key = keyOf(request);
        EntityExport export = await(login(key));
        ViewQuery<StoredValue> all = sharding.query(key, request.required("view"), timeout)
                .toCompletableFuture()
                .join();
        ViewPage<StoredValue> page = select(all, request)
                .page(PAGE_SIZE, request.optional("cursor"), timeout)
                .toCompletableFuture()
                .join();
        return jsonObject()
                .putPOJO("lines", collect(export.rows(Source.from(page.rows())).mapConcat(ExportPage::lines), timeout))
                .putPOJO(
                        "previews",
                        previews(
                                key, page.rows().stream().map(ViewRow::entityId).toList()))
                .put(
                        "hint",
                        page.rows().isEmpty() ? KeyOptions.explainNoMatch(all).orElse("The view has no rows.") : null)
                .put("next", page.next().orElse(null));
    }

    private ViewQuery<StoredValue> select(ViewQuery<StoredValue> all, QueryString request) {
        KeyParser parser = new KeyParser(all, timeout);
        @Nullable Object[] prefix = parser.parse(new Object[0], request.all("prefix"));
        List<String> from = request.all("from");
        List<String> to = request.all("to");
        ViewQuery<StoredValue> query = all.prefix(prefix);
        query = from.isEmpty() ? query : query.from(parser.parse(prefix, from));
        query = to.isEmpty() ? query : query.to(parser.parse(prefix, to));
        return request.optional("descending").isPresent() ? query.descending() : query;
    }

    private EntityTypeKey<?> keyOf(QueryString request) {
        return keyOf(monitor.view(), request.required("type"));
    }

    private static EntityTypeKey<?> keyOf(ClusterView view, String type) {
        EntityTypeKey<?> key = EntityTypeKey.create(Object.class, type);
        ClusterOptions.refusal(view, key).ifPresent(reason -> {
            throw new IllegalArgumentException(reason);
        });
        return key;
    }

    /** Fails if the nodes require an operator's certificate, and the console has none. */
    private CompletionStage<EntityExport> login(EntityTypeKey<?> key) {
        EntityExport export = EntityInspection.exportOf(system, key);
        return export.login().thenApply(_ -> export);
    }

    private List<String> collect(Source<String, ?> lines, Duration limit) {
        return lines.completionTimeout(limit)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
    }

    private <T> T await(CompletionStage<T> stage) {
        return limited(stage).join();
    }

    private <T> CompletableFuture<T> limited(CompletionStage<T> stage) {
        return stage.toCompletableFuture().copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
