package org.uitto.replicated.internal.behavior;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.ValueDiff;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/** No callback can change a state that the engine holds. Commands and events are the code to run on the state. */
@SuppressWarnings({"ArrayRecordComponent", "ReferenceEquality"
}) // Applications have such records; copies differ by identity.
class StateIsolationTest {
    private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.parseString("""
            uitto.kryo.registrations { "org.uitto.replicated.internal.behavior.StateIsolationTest$Holder" = 1100 }
            """));

    private static class Bean {
        int count;
    }

    private static final class Cached extends Bean {
        transient List<String> cache = new ArrayList<>();
    }

    record Holder<T>(T value) implements KryoSerializable {}

    record Defensive(List<String> names) {
        Defensive {
            names = new ArrayList<>(names);
        }
    }

    record Indexed(List<Bean> all, Map<String, Bean> byName) {}

    @Immutable
    record Blob(byte[] bytes) {}

    @Immutable
    private static final class NotFinal {
        int count;
    }

    sealed interface Shape {}

    record Leaf(BigDecimal price, Optional<Instant> since) implements Shape {}

    record Branch(Shape left, List<Shape> others) implements Shape {}

    /** An event that changes the state in place. */
    interface Change<S> extends Consumer<S> {}

    record Command<S>(Consumer<S> inHandler, List<Change<S>> events, Consumer<S> afterCommit) {}

    private static final class Scripted<S> extends ReplicatedBehavior<Command<S>, Change<S>, S> {
        Consumer<S> inCallbacks = _ -> {};
        Optional<S> empty = Optional.empty();

        @Override
        @SuppressWarnings("NullAway")
        protected S emptyState() {
            return empty.orElse(null);
        }

        @Override
        protected CommandHandler<Command<S>, Change<S>, S> commandHandler() {
            return (state, command) -> {
                command.inHandler.accept(state);
                return Effect().persist(command.events).thenRun(command.afterCommit);
            };
        }

        @Override
        protected EventHandler<S, Change<S>> eventHandler() {
            return (state, event) -> {
                event.accept(state);
                return state;
            };
        }

        @Override
        protected Timers<Command<S>> timers(S state) {
            inCallbacks.accept(state);
            return Timers.none();
        }

        @Override
        protected SignalHandler<S> signalHandler() {
            return newSignalHandlerBuilder()
                    .onSignal(ReplicaSignal.Applied.class, (state, _) -> inCallbacks.accept(state))
                    .build();
        }
    }

    private static final class Subject<S> {
        final Scripted<S> own = new Scripted<>();
        final MutableStateCopier guard = MutableStateCopier.exact(KIT.system());
        HandlerRunner<Command<S>, Change<S>, S> runner = HandlerRunner.ofActor(own, guard, false);

        S beginWith(S constant) {
            own.empty = Optional.of(constant);
            runner = HandlerRunner.ofActor(own, guard, false);
            return runner.emptyState();
        }

        S apply(S state, Change<S> event) {
            return runner.applyAll(state, List.of(event));
        }

        Decision<AppliedEvent<S>, S> handle(S state, Consumer<S> inHandler, List<Change<S>> events) {
            return runner.handle(
                    new Life<>(state, 0), new Command<>(inHandler, events, own.inCallbacks), "", event -> event);
        }
    }

    /** A kind of mutable state, a change to it, and the field that a refusal names. */
    record Kind<S>(String field, Supplier<S> create, Change<S> change) {
        void assertUnchanged(S state) {
            assertEquals(Optional.empty(), ValueDiff.firstDifference(create.get(), state));
        }

        @Override
        public String toString() {
            return field;
        }
    }

    private static <T> Kind<Holder<T>> held(String field, Supplier<T> create, Consumer<T> change) {
        return new Kind<>(field, () -> new Holder<>(create.get()), holder -> change.accept(holder.value));
    }

    static Stream<Kind<?>> kinds() {
        return Stream.of(
                new Kind<>("Bean.count", Bean::new, bean -> bean.count++),
                new Kind<>("Bean.count", Cached::new, inherited -> inherited.count++),
                new Kind<>("NotFinal.count", NotFinal::new, annotated -> annotated.count++),
                new Kind<>("java.util.HashMap", HashMap<String, Integer>::new, map -> map.put("a", 1)),
                new Kind<>("Defensive.names", () -> new Defensive(List.of()), state -> state.names.add("a")),
                held("Holder.value (ArrayDeque)", () -> new ArrayDeque<>(List.of(1, 2)), ArrayDeque::poll),
                held(
                        "Holder.value (TreeSet)",
                        () -> new TreeSet<Integer>(Comparator.reverseOrder()),
                        set -> set.add(1)),
                held("Holder.value (AtomicLong)", AtomicLong::new, AtomicLong::incrementAndGet),
                held("Holder.value (BitSet)", BitSet::new, bits -> bits.set(1)),
                held("Holder.value (long[])", () -> new long[][] {{1}, {2}}, rows -> rows[1][0]++),
                held("Holder.value (ArrayList)", () -> Arrays.asList(2, 1), Collections::sort),
                held(
                        "Holder.value (ArrayList)",
                        () -> Map.of("a", new ArrayList<Integer>()),
                        map -> map.values().forEach(list -> list.add(1))),
                held(
                        "Bean.count",
                        () -> List.of(Optional.of(new Bean())),
                        list -> list.getFirst().orElseThrow().count++),
                held(
                        "Bean.count",
                        () -> new HashMap<>(Map.of("a", new Bean())),
                        map -> map.values().forEach(bean -> bean.count++)));
    }

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    <S> void anEventHandlerChangesOnlyItsResult(Kind<S> kind) {
        S before = kind.create.get();
        S expected = kind.create.get();
        kind.change.accept(expected);

        S after = new Subject<S>().apply(before, kind.change);

        kind.assertUnchanged(before);
        assertEquals(Optional.empty(), ValueDiff.firstDifference(expected, after));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    <S> void aCommandHandlerThatChangesTheStateIsRejected(Kind<S> kind) {
        S state = kind.create.get();

        String message = assertThrows(
                        IllegalStateException.class, () -> new Subject<S>().handle(state, kind.change, List.of()))
                .toString();

        kind.assertUnchanged(state);
        for (String part : List.of("Scripted changes", kind.field, "$Command", "in the event handler")) {
            assertTrue(message.contains(part), message);
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    <S> void noOtherCallbackChangesTheState(Kind<S> kind) {
        S state = kind.create.get();
        Subject<S> subject = new Subject<>();
        List<S> given = new ArrayList<>();
        subject.own.inCallbacks = kind.change.andThen(given::add);

        Step step = subject.handle(state, _ -> {}, List.of()).steps().getFirst();
        ((Step.Callback) step).action().run();
        subject.runner.timers(state);
        subject.runner.signal(state, new ReplicaSignal.Applied(1));

        assertEquals(3, given.size());
        kind.assertUnchanged(state);
    }

    @Test
    void theCopyOfTheSearchForViewsServesOnlyTheNextCall() {
        record Counted(List<String> one, List<String> other) {
            static int instanceCount;

            Counted {
                instanceCount++;
            }
        }
        Counted state = new Counted(new ArrayList<>(), new ArrayList<>());
        DeclaredType type = DeclaredType.of(Counted.class);
        MutableStateCopier copier = MutableStateCopier.exact(null);
        copier.views.search(Scripted.class, state, type, "event", false, false);
        Counted.instanceCount = 0;

        copier.forCall(state, type).one().add("changed");

        assertEquals(0, Counted.instanceCount);
        assertEquals(List.of(), copier.forCall(state, type).one());
        assertEquals(1, Counted.instanceCount);
    }

    @Test
    void aCommandHandlerMayMakeAChangeThatItsEventRepeats() {
        Change<Set<String>> add = set -> set.add("a");

        var decision = new Subject<Set<String>>().handle(new TreeSet<>(), add, List.of(add));

        assertEquals(
                List.of(add),
                decision.events().stream()
                        .map(applied -> applied.event().event())
                        .toList());
    }

    @Test
    void aCommandHandlerMayFillATransientCache() {
        Cached state = new Cached();

        new Subject<Cached>().handle(state, cached -> cached.cache.add("a"), List.of());

        assertEquals(List.of(), state.cache);
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface JsonIgnore {}

    private static final class LazyBean {
        @Nullable
        List<String> names;

        @JsonIgnore
        int memo;

        List<String> names() {
            names = names == null ? new ArrayList<>() : names;
            return names;
        }
    }

    @Test
    void aCommandHandlerMayCallALazyGetterButNotFillItsResult() {
        Subject<LazyBean> subject = new Subject<>();
        LazyBean state = new LazyBean();

        subject.handle(state, bean -> bean.memo = 1 + bean.names().size(), List.of());

        assertEquals(0, state.memo);
        assertThrows(
                IllegalStateException.class,
                () -> subject.handle(state, bean -> bean.names().add("a"), List.of()));
    }

    @Test
    void immutableStatesAreNotCopied() {
        Shape leaf = new Leaf(BigDecimal.ONE, Optional.of(Instant.EPOCH));
        for (Object state : List.of(
                new Branch(leaf, List.of(leaf)),
                new Blob(new byte[8]),
                new Holder<>(Map.of("a", Set.of(leaf))),
                new Holder<>(Collections.unmodifiableList(new ArrayList<>(List.of("a")))),
                scala.Option.apply(
                        scala.collection.immutable.List$.MODULE$.empty().$colon$colon("a")))) {
            assertSame(state, new Subject<>().apply(state, _ -> {}));
        }
    }

    @Test
    void anArrayInAnEventIsCopiedOnlyIfTheStateIsMutable() {
        record Fill<S>(byte[] bytes) implements Change<S> {
            @Override
            public void accept(S state) {
                bytes[0] = 1;
            }
        }
        Fill<String> forText = new Fill<>(new byte[1]);
        Fill<Bean> forBean = new Fill<>(new byte[1]);

        var immutable = new Subject<String>()
                .handle("", _ -> {}, List.of(forText))
                .events()
                .getFirst();
        var mutable = new Subject<Bean>()
                .handle(new Bean(), _ -> {}, List.of(forBean))
                .events()
                .getFirst();

        assertSame(forText, immutable.event().event());
        assertEquals(0, forText.bytes[0], "the event handler changes its own copy");
        assertNotSame(forBean.bytes, ((Fill<?>) mutable.event().event()).bytes);
    }

    @Test
    void theStateSharesNothingWithAnEvent() {
        record Put(List<String> names) implements Change<List<List<String>>> {
            @Override
            public void accept(List<List<String>> state) {
                state.add(names);
                names.add("by the handler");
            }
        }
        List<String> names = new ArrayList<>(List.of("a"));

        List<List<String>> after = new Subject<List<List<String>>>().apply(new ArrayList<>(), new Put(names));
        names.add("by the sender");

        assertEquals(List.of(List.of("a", "by the handler")), after);
        assertEquals(List.of("a", "by the sender"), names);
    }

    @Test
    void anObjectInTwoPlacesMayBeKeptButNotChanged() {
        Subject<Indexed> subject = new Subject<>();
        Change<Indexed> open = state -> {
            Bean bean = new Bean();
            state.all.add(bean);
            state.byName.put("n" + state.all.size(), bean);
        };
        Indexed state = subject.apply(new Indexed(new ArrayList<>(), new HashMap<>()), open);

        subject.handle(state, _ -> {}, List.of(open));
        String message = assertThrows(
                        IllegalStateException.class,
                        () -> subject.handle(state, _ -> {}, List.of(each -> each.all.getFirst().count++)))
                .toString();

        for (String part : List.of("Bean.count", "Indexed.all", "Indexed.byName", "refer to it by key")) {
            assertTrue(message.contains(part), message);
        }
    }

    @Test
    void oneCommandMayNotStoreAnObjectTwiceAndChangeIt() {
        Change<Indexed> open = state -> {
            state.all.add(new Bean());
            state.byName.put("n", state.all.getFirst());
        };
        Indexed empty = new Indexed(new ArrayList<>(), new HashMap<>());

        assertThrows(
                IllegalStateException.class,
                () -> new Subject<Indexed>()
                        .handle(empty, _ -> {}, List.of(open, each -> each.all.getFirst().count++)));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    <S> void aConstantEmptyStateNeverChanges(Kind<S> kind) {
        Subject<S> subject = new Subject<>();
        S constant = subject.beginWith(kind.create.get());

        S after = subject.apply(constant, kind.change);
        assertThrows(IllegalStateException.class, () -> subject.handle(constant, kind.change, List.of()));

        kind.assertUnchanged(constant);
        assertTrue(ValueDiff.firstDifference(constant, after).isPresent());
    }

    @Test
    void groupsThatShareAConstantEmptyStateNeverSeeEachOthersChanges() {
        List<String> constant = new ArrayList<>();
        AtomicInteger callsWithConstant = new AtomicInteger();
        Change<List<String>> add = state -> {
            state.add("item");
            callsWithConstant.addAndGet(state == constant ? 1 : 0);
        };
        Supplier<Set<List<String>>> group = () -> {
            Subject<List<String>> subject = new Subject<>();
            return Stream.generate(() -> subject.apply(subject.beginWith(constant), add))
                    .limit(20_000)
                    .collect(Collectors.toSet());
        };

        CompletableFuture<Set<List<String>>> other =
                CompletableFuture.supplyAsync(group, KIT.system().executionContext());

        assertEquals(Set.of(List.of("item")), group.get());
        assertEquals(Set.of(List.of("item")), other.join());
        assertEquals(1, callsWithConstant.get());
    }

    @Test
    void handlersRecognizeAConstantEmptyState() {
        Subject<Holder<List<String>>> subject = new Subject<>();
        Holder<List<String>> constant = subject.beginWith(new Holder<>(new ArrayList<>()));
        List<Boolean> recognized = new ArrayList<>();
        subject.own.inCallbacks = state -> recognized.add(state == constant);

        subject.handle(constant, subject.own.inCallbacks, List.of());
        subject.apply(constant, subject.own.inCallbacks::accept);
        subject.runner.timers(constant);

        assertEquals(List.of(true, true, true), recognized);
    }

    private static List<Integer> large() {
        return new ArrayList<>(IntStream.range(0, 20_000).boxed().toList());
    }

    @Test
    void aRareChangeOfALargeStateReachesOnlyItsCopy() {
        Subject<List<Integer>> subject = new Subject<>();
        List<Integer> state = large();
        IntFunction<Change<List<Integer>>> add = count -> list -> list.addAll(Collections.nCopies(count, 1));
        IntStream.range(0, 20).forEach(_ -> subject.handle(state, add.apply(0), List.of(add.apply(0))));
        assertEquals(250, subject.guard.maxCopyCount());

        assertThrows(IllegalStateException.class, () -> subject.handle(state, add.apply(1), List.of()));
        assertEquals(20_001, subject.apply(state, add.apply(1)).size());

        assertEquals(large(), state);
    }

    @Test
    void aReplayCopiesALargeStateOnce() {
        Subject<List<Integer>> subject = new Subject<>();
        List<Integer> state = large();
        List<List<Integer>> given = new ArrayList<>();
        BiConsumer<List<Integer>, Integer> add = (list, number) -> {
            given.add(list);
            list.add(number);
        };

        List<Integer> after = subject.runner.applyAll(state, Collections.nCopies(100, list -> add.accept(list, 1)));

        assertEquals(20_100, after.size());
        assertEquals(large(), state);
        assertTrue(given.stream().allMatch(each -> each == after));
    }
}
