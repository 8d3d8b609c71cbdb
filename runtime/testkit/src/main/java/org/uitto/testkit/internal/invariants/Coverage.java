package org.uitto.testkit.internal.invariants;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.core.LeaderRules;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.core.Rules;
import org.uitto.testkit.internal.support.Fault;

/**
 * Counts how often simulated runs have reached each rule, message, role change and fault, and knows which ones exist.
 * The coverage of several runs can be added up. Not thread-safe.
 */
public final class Coverage {
    /** A kind of coverage point. */
    public enum Kind {
        /** A rule that a role applied, such as {@code Leader.onPropose}. */
        RULE,
        /** A message that a role handled, with its relative term, such as {@code Follower RequestVote later term}. */
        MESSAGE,
        /** A change of role, such as {@code Candidate to Leader}. */
        CHANGE,
        /** A fault and the step of the node that it hit, such as {@code PAUSE of Leader}. */
        FAULT
    }

    /** The term of a message, relative to its receiver's. */
    public enum Term {
        EARLIER,
        SAME,
        LATER;

        public static Term of(long theirs, long own) {
            return theirs < own ? EARLIER : theirs == own ? SAME : LATER;
        }

        private final String words = name().toLowerCase(java.util.Locale.ROOT) + " term";
    }

    private static final Map<NameKey, String> NAMES = new ConcurrentHashMap<>();
    private static final Map<Kind, SortedSet<String>> KNOWN = known();

    private final Map<Kind, Map<String, Long>> counts = new EnumMap<>(Kind.class);

    /** Creates an empty coverage. */
    public Coverage() {
        for (Kind kind : Kind.values()) {
            counts.put(kind, new HashMap<>());
        }
    }

    /** Increments the count of {@code point}. */
    public void count(Kind kind, String point) {
        of(kind).merge(point, 1L, Long::sum);
    }

    /** Adds everything that {@code other} has counted. */
    public void add(Coverage other) {
        other.counts.forEach((kind, more) -> more.forEach((point, count) -> of(kind).merge(point, count, Long::sum)));
    }

    /** Returns the count of each point that was reached, in alphabetical order. */
    public SortedMap<String, Long> reached(Kind kind) {
        return new TreeMap<>(of(kind));
    }

    /** Returns the known points that were not reached, in alphabetical order. */
    public SortedSet<String> unreached(Kind kind) {
        SortedSet<String> rest = new TreeSet<>(KNOWN.getOrDefault(kind, new TreeSet<>()));
        rest.removeAll(of(kind).keySet());
        return rest;
    }

    /** Returns the number of distinct points, including reached ones that were not expected. */
    public int size(Kind kind) {
        return of(kind).size() + unreached(kind).size();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Coverage coverage && counts.equals(coverage.counts);
    }

    @Override
    public int hashCode() {
        return counts.hashCode();
    }

    @Override
    public String toString() {
        Map<Kind, SortedMap<String, Long>> sorted = new EnumMap<>(Kind.class);
        counts.keySet().forEach(kind -> sorted.put(kind, reached(kind)));
        return sorted.toString();
    }

    private Map<String, Long> of(Kind kind) {
        return counts.computeIfAbsent(kind, _ -> new HashMap<>());
    }

    /** The cache key of a name, which is looked up millions of times and built once. */
    private record NameKey(Kind kind, String first, String second, Term term) {}

    public static String rule(String role, String rule) {
        return NAMES.computeIfAbsent(new NameKey(Kind.RULE, role, rule, Term.SAME), _ -> role + "." + rule);
    }

    public static String message(String role, String message, Term term) {
        return NAMES.computeIfAbsent(
                new NameKey(Kind.MESSAGE, role, message, term), _ -> role + " " + message + " " + term.words);
    }

    public static String change(String before, String after) {
        return before + " to " + after;
    }

    private static Map<Kind, SortedSet<String>> known() {
        Map<Kind, SortedSet<String>> known = new EnumMap<>(Kind.class);
        known.put(Kind.RULE, rules());
        known.put(Kind.MESSAGE, messages());
        known.put(Kind.CHANGE, changes());
        known.put(Kind.FAULT, Fault.steps(roles(), messageNames()));
        return known;
    }

    static List<String> roles() {
        return names(RoleState.class);
    }

    static List<String> messageNames() {
        return names(PeerMessage.class);
    }

    private static List<String> names(Class<?> family) {
        return Arrays.stream(family.getPermittedSubclasses())
                .map(Class::getSimpleName)
                .filter(name -> family != PeerMessage.class || !name.endsWith("Outcome"))
                .sorted()
                .toList();
    }

    /** Returns the rules other than message handlers. They are public, because the roles' behaviors call them. */
    private static SortedSet<String> rules() {
        Set<String> handlers = Arrays.stream(PeerMessage.Handler.class.getMethods())
                .map(Method::getName)
                .collect(Collectors.toSet());
        UnaryOperator<Stream<Method>> own =
                methods -> methods.filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .filter(method -> method.getName().startsWith("on"))
                        .filter(method -> !handlers.contains(method.getName())
                                && !method.getName().equals("onMessage"));
        SortedSet<String> rules = new TreeSet<>();
        for (String role : roles()) {
            Class<?> type = role.equals("Leader") ? LeaderRules.class : Rules.class;
            own.apply(Arrays.stream(type.getMethods())).forEach(method -> rules.add(rule(role, method.getName())));
        }
        rules.add(rule("Leader", "replicate"));
        // A node starts as a follower or as a rejoining node, and a leader has no election timer.
        rules.removeIf(
                rule -> rule.endsWith(".onStarted") && !rule.startsWith("Follower") && !rule.startsWith("Newcomer"));
        rules.remove("Leader.onElectionTimeout");
        return rules;
    }

    private static SortedSet<String> messages() {
        SortedSet<String> messages = new TreeSet<>();
        for (String role : roles()) {
            for (String message : messageNames()) {
                for (Term term : Term.values()) {
                    messages.add(message(role, message, term));
                }
            }
        }
        // Two leaders in one term are impossible, so these are not reported as unreached.
        for (String message : List.of("AppendEntries", "Heartbeat", "InstallSnapshot")) {
            messages.remove(message("Leader", message, Term.SAME));
        }
        return messages;
    }

    private static SortedSet<String> changes() {
        SortedSet<String> changes = new TreeSet<>(Set.of(
                change("Newcomer", "Follower"),
                change("Follower", "PreCandidate"),
                change("Follower", "Candidate"), // On a leadership transfer.
                change("PreCandidate", "Candidate"),
                change("PreCandidate", "Follower"),
                change("Candidate", "Leader"),
                change("Candidate", "PreCandidate"),
                change("Candidate", "Follower"),
                change("Leader", "Follower")));
        roles().stream()
                .filter(role -> !role.equals("Newcomer"))
                .forEach(role -> changes.add(change(role, "Newcomer")));
        return changes;
    }
}
