package org.uitto.kryo.internal.release;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/**
 * What this release and earlier ones have recorded about the application's classes, and what no Kryo schema shows. Snapshots keep all
 * facts, and a leader also {@linkplain #isLogged logs some}. They never hold a user's values. Thread-safe.
 */
public final class ClassFacts {
    /** The names are stored. */
    public enum Kind {
        /** A Jackson class, its version and its structure. */
        JACKSON_STRUCTURE,
        /** A version of a class, and a field from which an undeclared migration may have changed another. */
        MIGRATION_INPUT,
        /** The id of an enum, a name that it has reused, and the constant that had this name before. */
        REUSED_CONSTANT,
        /** The id of an enum, and a constant of Uitto 0.5 or earlier that was read while its name was not reused. */
        UNIQUE_CONSTANT,
        /** The id of a class, a field that was added to it, and the fields that it had before. */
        ADDED_FIELD,
        /** The id of a class, and a field that was removed before protocol version 6. */
        ACCEPTED_REMOVAL,
        /** The id of a class, and a field that it has listed in {@code @Removed} on Uitto 0.6 or later. */
        DECLARED_REMOVAL,
        /** The process that has exported the facts enforces {@link FieldRemovals}. */
        CHECKS_REMOVALS,
        /** The id of a class, a field, and one of the {@link MigrationRules} that it may have broken before protocol version 9. */
        ACCEPTED_MIGRATION,
        /** The process that has exported the facts enforces the {@link MigrationRules}. */
        CHECKS_MIGRATIONS,
        /** A behavior, a field with a view, and the place of the viewed collection. */
        VIEW
    }

    private static final String PREFIX = "! ";

    /** Those from a log or a snapshot, oldest first. */
    private final Set<String> stored = new LinkedHashSet<>();

    private final Set<String> observed = new LinkedHashSet<>();
    private final Queue<Runnable> deferred = new ConcurrentLinkedQueue<>();
    private volatile List<String> all = List.of();
    private volatile boolean hasOlderData;

    public synchronized void add(Kind kind, String text) {
        if (observed.add(factOf(kind, text))) {
            publish();
        }
    }

    /** Runs {@code task}, which adds a fact, when the facts are next needed.  */
    public void defer(Runnable task) {
        deferred.add(task);
    }

    /** Adds a fact about data that was stored without it. Only a snapshot puts it before that data. */
    public synchronized void addForStoredData(Kind kind, String text) {
        add(kind, text);
        if (!stored.contains(factOf(kind, text))) {
            hasOlderData = true;
        }
    }

    /** Returns whether data was read that is older than its facts. */
    public boolean hasOlderData() {
        return hasOlderData;
    }

    static boolean isFact(String text) {
        return text.startsWith(PREFIX);
    }

    synchronized void restore(String fact) {
        if (stored.add(fact)) {
            publish();
        }
    }

    private void publish() {
        all = Stream.concat(stored.stream(), observed.stream()).distinct().toList();
    }

    /** Returns the facts as they are stored, oldest first. It is the identical list until they change. */
    public List<String> all() {
        if (!deferred.isEmpty()) {
            runDeferred();
        }
        return all;
    }

    /** Like {@link #all}, but without the deferred facts, so it never blocks. */
    public List<String> known() {
        return all;
    }

    /** Returns whether a fact must precede the next event. The others stay on their node, so that a canary cannot make its peers refuse their data. */
    public static boolean isLogged(String fact) {
        return Stream.of(Kind.JACKSON_STRUCTURE, Kind.VIEW, Kind.DECLARED_REMOVAL)
                .anyMatch(kind -> fact.startsWith(factOf(kind, "")));
    }

    /** A task stays queued while it runs, so that other threads wait for its fact. */
    private synchronized void runDeferred() {
        for (Runnable task = deferred.peek(); task != null; task = deferred.peek()) {
            try {
                task.run();
            } finally {
                deferred.remove();
            }
        }
    }

    public synchronized boolean has(Kind kind, String text) {
        String fact = factOf(kind, text);
        return stored.contains(fact) || observed.contains(fact);
    }

    /** Returns the rest of each {@link #known} text of this kind that has this start, oldest first. */
    public List<String> find(Kind kind, String start) {
        String prefix = factOf(kind, start);
        return all.stream()
                .filter(fact -> fact.startsWith(prefix))
                .map(fact -> fact.substring(prefix.length()))
                .toList();
    }

    static String factOf(Kind kind, String text) {
        return PREFIX + kind + " " + text;
    }
}
