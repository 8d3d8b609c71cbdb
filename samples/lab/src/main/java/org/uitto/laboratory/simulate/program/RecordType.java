package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.pekko.stream.javadsl.Sink;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityContext;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.events.EventEnvelope;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.replicated.KeepEvents;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** A type of records in the shared log, which only transactions change. {@link RecordModel} states the results. */
final class RecordType {
    static final EntityTypeKey<RecordCommand<Item>> KEY = RecordBehavior.typeKey("Item");
    static final List<String> IDS = List.of("a", "b", "c", "d");
    static final int BUCKET_COUNT = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The record.
     *
     * @param writer the id of the transaction that has stored it
     * @param updaters the transactions that have updated it since its last {@code create} or {@code put}; mutable
     */
    record Item(long writer, long bucket, List<Long> updaters) implements KryoSerializable {
        static Item created(long writer, long bucket) {
            return new Item(writer, bucket, new ArrayList<>());
        }

        /** Changes this object, as a caller may after any call, and returns its former value. */
        Item spoil() {
            Item before = new Item(writer, bucket, List.copyOf(updaters));
            updaters.add(-1L);
            return before;
        }
    }

    enum Method {
        LIST,
        /** Like {@code LIST}, in pages of one record. */
        PAGES,
        COUNT,
        ALL,
        GET,
        PUT,
        UPDATE,
        DELETE,
        /** Creates the record if it does not exist. */
        CREATE;

        boolean isQuery() {
            return this == LIST || this == PAGES || this == COUNT;
        }
    }

    /** A call in a transaction. A query selects the {@code bucket}, and a write moves the record there. */
    record Step(Method method, String id, long bucket) {}

    @KeepEvents
    private static final class Behavior extends RecordBehavior<Item> {
        Behavior(EntityContext<RecordCommand<Item>> context) {
            super(context);
        }
    }

    private final EntityCluster cluster;
    private final Map<SimulatedProcess, SimulatedEntityType<RecordCommand<Item>>> byProcess = new HashMap<>();

    RecordType(EntityCluster cluster) {
        this.cluster = cluster;
    }

    SimulatedEntityType<RecordCommand<Item>> on(SimulatedProcess process) {
        byProcess.keySet().removeIf(each -> !each.isAlive());
        return byProcess.computeIfAbsent(
                process,
                _ -> new SimulatedEntityType<>(
                        process.raft(), Entity.of(KEY, Behavior::new).withViews(viewOf(Release.of(process.system())))));
    }

    /** Its version changes with those of the cart's views, so the leader may lack it during a rollout. */
    private static View<Item, Item> viewOf(Release release) {
        return viewOf(viewVersionOf(release));
    }

    static int viewVersionOf(Release release) {
        return release.version(Edit.CHANGE_VIEWS, Edit.RESTORE_VIEW);
    }

    static View<Item, Item> viewOf(int version) {
        return View.of(KEY, "bucket", version, (id, item) -> List.of(View.row(Key.of(item.bucket(), id), item)));
    }

    static void create(Writes tx, long writer, Step step) {
        Item created = Item.created(writer, step.bucket);
        tx.create(KEY, step.id, created);
        created.spoil();
    }

    private static List<Map.Entry<String, Item>> spoil(Map<String, Item> records) {
        return records.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue().spoil()))
                .toList();
    }

    /** Performs a step of the transaction {@code writer}, and returns its result. */
    static Object perform(Release release, Transaction tx, long writer, Step step) {
        return switch (step.method) {
            case LIST -> spoil(tx.list(tx.query(viewOf(release)).prefix(step.bucket)));
            case PAGES -> {
                Map<String, Item> found = new LinkedHashMap<>();
                Optional<String> next = Optional.empty();
                do {
                    ViewPage<Item> page = tx.page(KEY, tx.query(viewOf(release)).prefix(step.bucket), 1, next);
                    page.rows().forEach(row -> found.put(row.entityId(), row.value()));
                    next = page.next();
                } while (next.isPresent());
                yield spoil(found);
            }
            case COUNT -> tx.count(tx.query(viewOf(release)).prefix(step.bucket));
            case ALL -> spoil(tx.all(KEY));
            case GET -> tx.get(KEY, step.id).map(Item::spoil);
            case PUT -> {
                Item created = Item.created(writer, step.bucket);
                tx.put(KEY, step.id, created);
                created.spoil();
                yield true;
            }
            case UPDATE ->
                tx.update(KEY, step.id, item -> {
                            item.updaters.add(writer);
                            return new Item(writer, step.bucket, item.updaters);
                        })
                        .map(Item::spoil);
            case DELETE -> tx.delete(KEY, step.id);
            case CREATE -> {
                boolean isAbsent = tx.get(KEY, step.id).isEmpty();
                if (isAbsent) {
                    create(tx, writer, step);
                }
                yield isAbsent;
            }
        };
    }

    /** Returns all records, from a held state. */
    record StreamAll() implements Procedure<Map<String, Item>> {
        @Override
        public Map<String, Item> run(Transaction tx) {
            return tx.stream(KEY)
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, each -> each.getValue().spoil()));
        }
    }

    /** Reads all records with a procedure that streams. */
    Map<String, Item> streamed() {
        return cluster.retry(
                "A procedure that streams keeps failing",
                () -> Transactions.simulated(
                                cluster.commands().process().process().raft(), (_, _) -> {})
                        .withTimeout(TIMEOUT)
                        .read(new StreamAll()));
    }

    /** Reads a record outside a transaction. */
    Optional<Item> get(String id) {
        return cluster.retry(
                        "The records are unavailable",
                        () -> on(cluster.commands().process().process())
                                .<RecordCommand.Current<Item>>ask(id, RecordCommand.Get::new, TIMEOUT))
                .value();
    }

    /** Returns all changes of the current history. */
    List<EventEnvelope<EntityEvent>> stream() {
        SimulatedProcess reader = cluster.commands().process().process();
        return cluster.retry(
                "A stream of records keeps failing",
                () -> CompletionStageConverter.direct(new Events(reader.system(), reader.raft()::eventPages)
                        .currentEventsBySlices(KEY, 0, EntityTypeKey.SLICES - 1, EventOffset.NONE)
                        .runWith(Sink.<EventEnvelope<EntityEvent>>seq(), reader.system())));
    }
}
