package org.uitto.values;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.LinkedListMultimap;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePVector;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.testing.OneNode;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** A node gives the same answers as one object that is changed in place, whatever mutable values the state holds. */
// Applications have such fields. The replacement of Rehearsal is in a module above this one.
@SuppressWarnings({"JavaUtilDate", "JdkObsolete"})
class MutableValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Holder");
    private static final String REJECTED = "Rejected";

    sealed interface Command extends KryoSerializable {}

    /** A negative amount makes the event handler throw after it has changed the state. */
    record Add(List<Integer> amounts, ActorRef<String> replyTo) implements Command {}

    record Show(ActorRef<String> replyTo) implements Command {}

    record ChangeWithoutEvent(ActorRef<String> replyTo) implements Command {}

    record Added(int amount) implements KryoSerializable {}

    record Holder(Object value) implements KryoSerializable {}

    static final class Counter {
        int count;

        @Override
        public String toString() {
            return "#" + count;
        }
    }

    /** Has a transient index of its own elements. */
    static final class Indexed {
        final List<Counter> all = new ArrayList<>(List.of(new Counter()));
        private transient @Nullable Map<String, Counter> index;

        Map<String, Counter> index() {
            if (index == null) {
                index = new HashMap<>(Map.of("first", all.getFirst()));
            }
            return index;
        }

        @Override
        public String toString() {
            return all + " " + index();
        }
    }

    /** Keeps derived values up to date in transient objects. */
    static final class Summed {
        final List<Integer> amounts = new ArrayList<>();
        private transient @Nullable Counter sum;
        private transient @Nullable AtomicReference<Integer> size;

        Counter sum() {
            if (sum == null) {
                sum = new Counter();
                sum.count = amounts.stream().mapToInt(Integer::intValue).sum();
            }
            return sum;
        }

        AtomicReference<Integer> size() {
            if (size == null) {
                size = new AtomicReference<>(amounts.size());
            }
            return size;
        }

        void add(int amount) {
            sum().count += amount;
            size().updateAndGet(before -> before + 1);
            amounts.add(amount);
        }

        @Override
        public String toString() {
            return amounts + " " + sum() + " " + size();
        }
    }

    private record Kind<T>(Supplier<T> create, ObjIntConsumer<T> change) {
        @SuppressWarnings("unchecked")
        void add(Object value, int amount) {
            change.accept((T) value, amount);
        }
    }

    private static final Map<String, Kind<?>> KINDS = new TreeMap<>();

    private static <T> void kind(String name, Supplier<T> create, ObjIntConsumer<T> change) {
        KINDS.put(name, new Kind<>(create, change));
    }

    static {
        kind("date", () -> new Date(0), (date, n) -> date.setTime(date.getTime() + 1_000L * n));
        kind("bits", BitSet::new, (bits, n) -> bits.set(bits.length() + Math.abs(n)));
        kind("text", StringBuilder::new, StringBuilder::append);
        kind("concurrent", ConcurrentHashMap<String, Integer>::new, (map, n) -> map.merge("a", n, Integer::sum));
        kind("priority", PriorityQueue<Integer>::new, PriorityQueue::add);
        kind("as-list", () -> Arrays.asList(new Counter()), (list, n) -> list.getFirst().count += n);
        kind("multimap", ArrayListMultimap::<String, Integer>create, (map, n) -> map.put("a", n));
        kind("set-multimap", HashMultimap::<String, Integer>create, (map, _) -> map.put("a", map.size()));
        kind("linked-multimap", LinkedListMultimap::<String, Integer>create, (map, n) -> map.put("a", n));
        kind("multiset", HashMultiset::<String>create, (set, n) -> set.add("a", Math.abs(n)));
        kind("bimap", HashBiMap::<Integer, Integer>create, (map, _) -> map.put(map.size(), map.size()));
        kind("table", HashBasedTable::<String, Integer, Integer>create, (table, n) -> table.put("a", table.size(), n));
        kind("guava-list", () -> ImmutableList.of(new Counter()), (list, n) -> list.getFirst().count += n);
        kind(
                "guava-multimap",
                () -> ImmutableListMultimap.of("a", new Counter()),
                (map, n) -> map.get("a").getFirst().count += n);
        kind("vavr", () -> io.vavr.collection.HashMap.of("a", new Counter()), (map, n) -> map.head()._2.count += n);
        kind("pcollections", () -> TreePVector.singleton(new Counter()), (list, n) -> list.get(0).count += n);
        kind("scala-buffer", scala.collection.mutable.ListBuffer<Integer>::new, (buffer, n) -> buffer.addOne(n));
        kind("scala-option", () -> scala.Option.apply(new Counter()), (option, n) -> option.get().count += n);
        kind("indexed", Indexed::new, (indexed, n) -> indexed.index().values().forEach(each -> each.count += n));
        kind("summed", Summed::new, Summed::add);
    }

    private static final class Holding extends ReplicatedBehavior<Command, Added, Holder> {
        private final Kind<?> kind;

        Holding(String name) {
            this.kind = KINDS.getOrDefault(name, new Kind<>(Counter::new, (_, _) -> {}));
        }

        @Override
        protected Holder emptyState() {
            return new Holder(kind.create.get());
        }

        @Override
        protected CommandHandler<Command, Added, Holder> commandHandler() {
            return newCommandHandlerBuilder()
                    .forAnyState()
                    .onCommand(
                            Add.class,
                            (holder, add) -> Effect()
                                    .persist(
                                            add.amounts.stream().map(Added::new).toList())
                                    .thenReply(add.replyTo, after -> after.value + " = " + holder.value))
                    .onCommand(Show.class, (holder, show) -> Effect().reply(show.replyTo, holder.value.toString()))
                    .onCommand(ChangeWithoutEvent.class, (holder, change) -> {
                        kind.add(holder.value, 7);
                        return Effect().reply(change.replyTo, "changed");
                    })
                    .build();
        }

        @Override
        protected EventHandler<Holder, Added> eventHandler() {
            return (holder, added) -> {
                kind.add(holder.value, added.amount);
                if (added.amount < 0) {
                    throw new IllegalArgumentException("negative");
                }
                return holder;
            };
        }
    }

    private record Node(ActorSystem<Void> system, boolean hasEntities) {
        Node {
            if (hasEntities) {
                ClusterSharding.get(system).init(Entity.of(KEY, context -> new Holding(context.getEntityId())));
            } else {
                KINDS.keySet()
                        .forEach(name -> Raft.get(system).start(ReplicatedActor.of(name, () -> new Holding(name))));
            }
        }

        String ask(String name, Function<ActorRef<String>, Command> command) {
            CompletionStage<String> reply = hasEntities
                    ? ClusterSharding.get(system).entityRefFor(KEY, name).ask(command, TIMEOUT)
                    : AskPattern.ask(
                            Raft.get(system).ref(Command.class, name), command::apply, TIMEOUT, system.scheduler());
            try {
                return reply.toCompletableFuture().join();
            } catch (CompletionException e) {
                return String.valueOf(e.getCause()).contains(REJECTED) ? REJECTED : e.toString();
            }
        }
    }

    private static Config settings(Path data) {
        StringBuilder settings = new StringBuilder();
        int id = 9100;
        for (Class<?> type : List.of(
                Add.class,
                Show.class,
                ChangeWithoutEvent.class,
                Added.class,
                Holder.class,
                Counter.class,
                Indexed.class,
                Summed.class,
                Date.class,
                BitSet.class,
                StringBuilder.class,
                ConcurrentHashMap.class,
                PriorityQueue.class)) {
            settings.append("uitto.kryo.registrations { \"%s\" = %d }\n".formatted(type.getName(), id++));
        }
        return ConfigFactory.parseString(settings.toString())
                .withFallback(OneNode.settings(data, LoopbackCluster.nextFreePort()));
    }

    /** Counts how often it is inspected: a scan takes it apart with {@code toArray}. */
    private static final class Watched extends AbstractList<Integer> {
        int scanCount;

        @Override
        public Integer get(int index) {
            throw new IndexOutOfBoundsException(index);
        }

        @Override
        public int size() {
            scanCount++;
            return 0;
        }
    }

    /** Applies each event, which is a function, to the state. */
    private static final class Applying<S> extends ReplicatedBehavior<Object, UnaryOperator<S>, S> {
        private final S empty;

        Applying(S empty) {
            this.empty = empty;
        }

        @Override
        protected S emptyState() {
            return empty;
        }

        @Override
        protected CommandHandler<Object, UnaryOperator<S>, S> commandHandler() {
            return (_, _) -> Effect().none();
        }

        @Override
        protected EventHandler<S, UnaryOperator<S>> eventHandler() {
            return (state, event) -> event.apply(state);
        }
    }

    private static <S> void assertScansOnlyAdditions(S empty, BiFunction<S, Object, S> plus) {
        Rehearsal<Object, UnaryOperator<S>, S> rehearsal = Rehearsal.of(new Applying<>(empty));
        Watched watched = new Watched();
        S state = plus.apply(empty, Collections.unmodifiableList(watched));
        for (int i = 0; i < 2_000; i++) {
            Object element = List.of(i);
            state = rehearsal.apply(state, before -> plus.apply(before, element));
            if (state instanceof Map<?, ?> map) { // Makes the map cache a view of itself.
                assertEquals(i + 2, map.entrySet().size());
            }
        }

        assertTrue(watched.scanCount < 400, watched.scanCount + " scans in " + state.getClass());
        assertSame(state, rehearsal.apply(state, same -> same));
        for (Object mutable : List.of(new Counter(), new int[1], new Object[1], List.of(new ArrayList<>()))) {
            S withMutable = rehearsal.apply(state, before -> plus.apply(before, mutable));
            assertNotSame(withMutable, rehearsal.apply(withMutable, same -> same));
        }
    }

    @Test
    void onlyAdditionsToAPersistentCollectionAreScannedForMutableParts() {
        assertScansOnlyAdditions(HashTreePMap.<Integer, Object>empty(), (map, value) -> map.plus(map.size(), value));
        assertScansOnlyAdditions(TreePVector.empty(), TreePVector::plus);
        assertScansOnlyAdditions(
                io.vavr.collection.HashMap.<Integer, Object>empty(), (map, value) -> map.put(map.size(), value));
        assertScansOnlyAdditions(io.vavr.collection.List.empty(), io.vavr.collection.List::prepend);
        assertScansOnlyAdditions(
                scala.collection.immutable.HashMap$.MODULE$.<Integer, Object>empty(),
                (map, value) -> map.updated(map.size(), value));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectedCommandsAndARestartLeaveNoTrace(boolean hasEntities, @TempDir Path data) {
        Map<String, Object> expected = new TreeMap<>();
        KINDS.forEach((name, kind) -> expected.put(name, kind.create.get()));
        List<String> wrong = new ArrayList<>();

        Config settings = settings(data);
        for (int start = 0; start < 2; start++) {
            ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "values", settings);
            try {
                Node node = new Node(system, hasEntities);
                KINDS.forEach((name, kind) -> {
                    Object value = Objects.requireNonNull(expected.get(name));
                    List.of(1, 2).forEach(amount -> kind.add(value, amount));
                    List<String> right = List.of(value + " = " + value, REJECTED, REJECTED, value.toString());
                    List<String> answers = List.of(
                            node.ask(name, replyTo -> new Add(List.of(1, 2), replyTo)),
                            node.ask(name, replyTo -> new Add(List.of(-3), replyTo)),
                            node.ask(name, ChangeWithoutEvent::new),
                            node.ask(name, Show::new));
                    if (!answers.equals(right)) {
                        wrong.add(name + ": " + answers + " instead of " + right + "\n");
                    }
                });
            } finally {
                system.terminate();
                system.getWhenTerminated().toCompletableFuture().join();
            }
        }

        assertEquals(List.of(), wrong);
    }
}
