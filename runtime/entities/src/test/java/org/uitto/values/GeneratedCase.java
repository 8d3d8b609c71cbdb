package org.uitto.values;

import java.util.List;
import java.util.SplittableRandom;

/**
 * The source code of one {@link Program}, composed at random of the kinds of classes that applications have.
 *
 * @param firstItem the first number for which an item of the generated class is added; before it they are texts
 * @param mayBeRefused whether a value of it cannot be read back as it was
 */
record GeneratedCase(String name, String source, boolean isEntity, int firstItem, boolean mayBeRefused) {
    static final int NUMBERS = 12;

    private enum Fate {
        SURVIVES,
        SURVIVES_UNLESS_HASHED,
        IS_LOST
    }

    /** A class of elements, an expression that creates one from {@code n}, and one that describes {@code x}. */
    private record Item(String type, String declaration, String create, String describe, Fate fate) {}

    /** A collection {@code c}, an expression that adds {@code x} to it, and one that iterates it. */
    private record Container(
            String type, String empty, String add, String elements, String contains, boolean isOrdered) {
        boolean isHashed() {
            return !contains.isEmpty();
        }
    }

    private static final String EQUALITY =
            " public boolean equals(Object o) { return o instanceof Item i && i.n == n; }"
                    + " public int hashCode() { return n; } }";

    private static final List<Item> ITEMS = List.of(
            new Item("Long", "", "(long) n", "x", Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE enum Item { A, B, C, D, E, F { }, G }",
                    "Item.values()[n % 7]",
                    "x",
                    Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE record Item(int n, Color color) {}",
                    "new Item(n, Color.values()[n % 3])",
                    "x",
                    Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE record Item(Optional<Color> a, scala.Option<Integer> b) {}",
                    "new Item(Optional.of(Color.values()[n % 3]), scala.Option.apply(n))",
                    "x",
                    Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE static class Item { private int n; public Item() {} Item with(int n) { this.n = n; return this; }"
                            + EQUALITY,
                    "new Item().with(n)",
                    "x.n",
                    Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE static final class Item { final int n; private transient String text; Item(int n) { this.n = n; }"
                            + " String text() { if (text == null) { text = \"#\" + n; } return text; }" + EQUALITY,
                    "new Item(n)",
                    "x.text()",
                    Fate.SURVIVES),
            new Item(
                    "Item",
                    "VISIBLE static final class Item { final int n; private Item(int n) { this.n = n; } }",
                    "new Item(n)",
                    "x.n",
                    Fate.SURVIVES_UNLESS_HASHED),
            new Item(
                    "Item",
                    "VISIBLE static final class Item { final int n; final transient int twice; Item(int n) { this.n = n; twice = 2 * n; }"
                            + EQUALITY,
                    "new Item(n)",
                    "x.twice",
                    Fate.IS_LOST),
            new Item(
                    "Item",
                    "int base = 100; VISIBLE final class Item { final int n; Item(int n) { this.n = n; } int sum() { return base + n; }"
                            + EQUALITY,
                    "new Item(n)",
                    "x.sum()",
                    Fate.IS_LOST),
            new Item("Item", "VISIBLE record Item(int n) { public Item { n++; } }", "new Item(n)", "x", Fate.IS_LOST),
            new Item(
                    "java.util.function.IntSupplier",
                    "",
                    "(java.util.function.IntSupplier) () -> n",
                    "x.getAsInt()",
                    Fate.IS_LOST),
            new Item(
                    "Item",
                    "VISIBLE static final class Item extends ArrayList<String> { int n; Item with(int n) { this.n = n; return this; } }",
                    "new Item().with(n)",
                    "x.n",
                    Fate.IS_LOST));

    private static final String SCALA = "scala.jdk.javaapi.CollectionConverters.asJava(c)";
    private static final String SCALA_KEYS = "scala.jdk.javaapi.CollectionConverters.asJava(c.keys())";

    private static final List<Container> CONTAINERS = List.of(
            new Container(
                    "List<E>",
                    "List.of()",
                    "java.util.stream.Stream.<E>concat(c.stream(), java.util.stream.Stream.of(x)).toList()",
                    "c",
                    "",
                    true),
            new Container(
                    "Set<E>",
                    "Set.of()",
                    "Set.copyOf(changed(new HashSet<>(c), d -> d.add(x)))",
                    "c",
                    "contains",
                    false),
            new Container("List<E>", "new ArrayList<>()", "changed(c, d -> d.add(x))", "c", "", true),
            new Container("Deque<E>", "new ArrayDeque<>()", "changed(c, d -> d.addFirst(x))", "c", "", true),
            new Container("Set<E>", "new LinkedHashSet<>()", "changed(c, d -> d.add(x))", "c", "contains", true),
            new Container(
                    "Map<E, Integer>",
                    "new HashMap<>()",
                    "changed(c, d -> d.merge(x, 1, Integer::sum))",
                    "c.keySet()",
                    "containsKey",
                    false),
            new Container(
                    "TreeMap<Integer, E>",
                    "new TreeMap<>(Comparator.reverseOrder())",
                    "changed(c, d -> d.put(d.size(), x))",
                    "c.values()",
                    "",
                    true),
            new Container(
                    "ImmutableList<E>",
                    "ImmutableList.of()",
                    "ImmutableList.<E>builder().addAll(c).add(x).build()",
                    "c",
                    "",
                    true),
            new Container(
                    "ImmutableSet<E>",
                    "ImmutableSet.of()",
                    "ImmutableSet.<E>builder().addAll(c).add(x).build()",
                    "c",
                    "contains",
                    true),
            new Container(
                    "Multimap<Integer, E>",
                    "LinkedListMultimap.create()",
                    "changed(c, d -> d.put(d.size() % 2, x))",
                    "c.values()",
                    "",
                    true),
            new Container("Multiset<E>", "HashMultiset.create()", "changed(c, d -> d.add(x))", "c", "contains", false),
            new Container(
                    "io.vavr.collection.List<E>", "io.vavr.collection.List.empty()", "c.prepend(x)", "c", "", true),
            new Container(
                    "io.vavr.collection.Map<E, Integer>",
                    "io.vavr.collection.HashMap.empty()",
                    "c.put(x, 1)",
                    "c.keySet()",
                    "containsKey",
                    false),
            new Container(
                    "io.vavr.collection.Set<E>",
                    "io.vavr.collection.LinkedHashSet.empty()",
                    "c.add(x)",
                    "c",
                    "contains",
                    true),
            new Container(
                    "org.pcollections.PVector<E>", "org.pcollections.TreePVector.empty()", "c.plus(x)", "c", "", true),
            new Container(
                    "org.pcollections.PMap<E, Integer>",
                    "org.pcollections.HashTreePMap.empty()",
                    "c.plus(x, 1)",
                    "c.keySet()",
                    "containsKey",
                    false),
            new Container(
                    "scala.collection.immutable.List<E>",
                    "scala.collection.immutable.List$.MODULE$.empty()",
                    "new scala.collection.immutable.$colon$colon<E>(x, c)",
                    SCALA,
                    "",
                    true),
            new Container(
                    "scala.collection.immutable.HashMap<E, Integer>",
                    "new scala.collection.immutable.HashMap<>()",
                    "c.<Integer>updated(x, 1)",
                    SCALA_KEYS,
                    "contains",
                    false),
            new Container(
                    "scala.collection.mutable.ArrayBuffer<E>",
                    "new scala.collection.mutable.ArrayBuffer<>()",
                    "c.addOne(x)",
                    SCALA,
                    "",
                    true));

    /** The declaration of the state, and an expression for the state {@code s} with the collection {@code next}. */
    private static final List<List<String>> STATES = List.of(
            List.of(
                    "VISIBLE record State(CONTAINER c, int count) { State() { this(EMPTY, 0); } }",
                    "new State(next, s.count + 1)"),
            List.of(
                    "VISIBLE static final class State { final CONTAINER c; final int count; public State() { this(EMPTY, 0); }"
                            + " State(CONTAINER c, int count) { this.c = c; this.count = count; } }",
                    "new State(next, s.count + 1)"),
            List.of(
                    "static class Base { int count; } VISIBLE static class State extends Base { private CONTAINER c = EMPTY; }",
                    "changed(s, t -> { t.c = next; t.count++; })"));

    /** The declaration of the event, its creation from {@code n}, and the item that event {@code e} adds. */
    private static final List<List<String>> EVENTS = List.of(
            List.of("VISIBLE record Event(int n) {}", "new Event(n)", "item(e.n)"),
            List.of("VISIBLE record Event(E item) {}", "new Event(item(n))", "e.item"),
            List.of(
                    "VISIBLE static class Event { E item; public Event() {} }",
                    "changed(new Event(), e -> e.item = item(n))",
                    "e.item"));

    private static final String TEMPLATE = """
            package generated;
            import com.google.common.collect.*;
            import java.util.*;
            public final class NAME {
                enum Color { RED, GREEN, BLUE }
                DECLARATIONS
                static <T> T changed(T value, java.util.function.Consumer<T> change) { change.accept(value); return value; }
                E item(int n) { return ITEM_OF_N; }
                String show(Object any) { return any instanceof ITEM_TYPE x ? String.valueOf(ITEM_TEXT) : any.toString(); }
                public Object program() { return new Behavior(); }
                final class Behavior extends org.uitto.values.Program<Event, State> {
                    protected State emptyState() { return new State(); }
                    protected Event event(int n) { return NEW_EVENT; }
                    protected State apply(State s, Event e) { CONTAINER c = s.c; E x = EVENT_ITEM; CONTAINER next = ADD; return NEXT_STATE; }
                    protected String describe(State s) {
                        CONTAINER c = s.c;
                        List<String> shown = new ArrayList<>();
                        for (Object each : ELEMENTS) { shown.add(show(each)); }
                        SORT
                        for (int n = 0; n < NUMBERS; n++) { LOOKUP }
                        return s.count + " " + shown;
                    }
                }
            }
            """;

    /** Generates case {@code index}. Consecutive cases use each kind of collection in turn. */
    static GeneratedCase generate(int index, SplittableRandom random) {
        Container container = CONTAINERS.get(index % CONTAINERS.size());
        Item item = pick(ITEMS, random);
        List<String> state = pick(STATES, random);
        List<String> event = pick(EVENTS, random);
        int firstItem = random.nextBoolean() ? 0 : NUMBERS / 2;
        String name = "Case" + index;
        String source = TEMPLATE.replace(
                        "DECLARATIONS", String.join("\n    ", item.declaration(), state.get(0), event.get(0)))
                .replace("VISIBLE", pick(List.of("private", "", "public"), random))
                .replace(
                        "ITEM_OF_N",
                        firstItem == 0
                                ? item.create()
                                : "n < " + firstItem + " ? \"t\" + n : (Object) (" + item.create() + ")")
                .replace("ITEM_TYPE", item.type())
                .replace("ITEM_TEXT", item.describe())
                .replace("NEW_EVENT", event.get(1))
                .replace("EVENT_ITEM", event.get(2))
                .replace("NEXT_STATE", state.get(1))
                .replace("CONTAINER", container.type())
                .replace("EMPTY", container.empty())
                .replace("ADD", container.add())
                .replace("ELEMENTS", container.elements())
                .replace("SORT", container.isOrdered() ? "" : "Collections.sort(shown);")
                .replace(
                        "LOOKUP",
                        container.isHashed() ? "shown.add(\"\" + c." + container.contains() + "(item(n)));" : "")
                .replace("NUMBERS", String.valueOf(NUMBERS))
                .replace("NAME", name)
                .replaceAll("\\bE\\b(?!, F)", firstItem == 0 ? item.type() : "Object");
        boolean mayBeRefused =
                item.fate() == Fate.IS_LOST || (item.fate() == Fate.SURVIVES_UNLESS_HASHED && container.isHashed());
        return new GeneratedCase(name, source, random.nextBoolean(), firstItem, mayBeRefused);
    }

    private static <T> T pick(List<T> choices, SplittableRandom random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
