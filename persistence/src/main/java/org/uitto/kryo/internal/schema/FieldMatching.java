package org.uitto.kryo.internal.schema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Pairs the fields of two versions of a class by their present and former names. Either may be the newer one.
 *
 * <p>A renamed field that the other version lacks takes the field with its former name, before a new field that reuses that name can.
 */
public final class FieldMatching {
    /** The partner of a field that the other version does not have. */
    public static final int NONE = -1;

    private static final int FREE = -2;

    private final Side own;
    private final Side stored;
    private final List<String> ambiguous = new ArrayList<>();

    /** One of the two versions. */
    private static final class Side {
        final ClassSchema schema;
        final int[] partners;

        Side(ClassSchema schema) {
            this.schema = schema;
            this.partners = new int[schema.parts().size()];
            Arrays.fill(partners, FREE);
        }

        FieldSchema field(int i) {
            return schema.parts().get(i);
        }

        IntStream free() {
            return IntStream.range(0, partners.length).filter(i -> partners[i] == FREE);
        }

        int freeNamed(String name) {
            return free().filter(i -> field(i).name().equals(name)).findFirst().orElse(NONE);
        }

        /** Returns the free field with the latest of the former names of {@code renamed}. */
        int predecessorOf(FieldSchema renamed) {
            return renamed.formerNames().stream()
                    .filter(name -> !name.equals(renamed.name()))
                    .mapToInt(this::freeNamed)
                    .reduce(NONE, (earlier, later) -> later == NONE ? earlier : later);
        }

        /** Returns the predecessor, unless this version has or had the field under its new name. */
        int claimedBy(FieldSchema renamed) {
            return freeNamed(renamed.name()) == NONE && !hasRemoved(renamed) ? predecessorOf(renamed) : NONE;
        }

        boolean hasRemoved(FieldSchema field) {
            return schema.removed().contains(field.name());
        }

        void pair(int i, Side other, int j) {
            partners[i] = j;
            other.partners[j] = i;
        }
    }

    public FieldMatching(ClassSchema ownSchema, ClassSchema storedSchema) {
        own = new Side(ownSchema);
        stored = new Side(storedSchema);
        pairNamesakes(true);
        excludeReplaced(own, stored);
        excludeReplaced(stored, own);
        for (boolean isChanged = true; isChanged; ) {
            isChanged = pairRenamed(own, stored) || pairRenamed(stored, own);
        }
        // A class without the annotations may be older or newer than the exchange.
        exchanged(stored, own)
                .keySet()
                .forEach(i -> ambiguous.add(stored.field(i).name()));
        exchanged(own, stored).forEach((i, j) -> own.pair(i, stored, j));
        pairNamesakes(false);
    }

    /** Returns the index of the local field for the {@code i}th stored one, or {@link #NONE}. */
    public int target(int i) {
        return Math.max(NONE, stored.partners[i]);
    }

    /** Returns whether the {@code i}th local field has a stored one. */
    public boolean isStored(int i) {
        return own.partners[i] >= 0;
    }

    /** Returns the names that may mean either of two fields. The pairs must not be used if there are any. */
    public List<String> ambiguousNames() {
        return List.copyOf(ambiguous);
    }

    /** Finds the values of {@code older} that would go to a field that reuses their name, because only {@code renaming} has the annotation. */
    public static List<Incompatibility> lostRenames(
            String className, ClassSchema own, ClassSchema renaming, ClassSchema older) {
        List<Incompatibility> found = new ArrayList<>();
        FieldMatching direct = new FieldMatching(own, older);
        FieldMatching first = new FieldMatching(renaming, older);
        FieldMatching second = new FieldMatching(own, renaming);
        for (int i = 0; i < older.parts().size(); i++) {
            int between = first.target(i);
            if (between != NONE
                    && direct.target(i) != NONE
                    && own.parts()
                            .get(direct.target(i))
                            .name()
                            .equals(older.parts().get(i).name())
                    && direct.target(i) != second.target(between)) {
                String name = older.parts().get(i).name();
                String renamed = renaming.parts().stream()
                        .filter(part -> part.formerNames().contains(name))
                        .map(FieldSchema::name)
                        .findFirst()
                        .orElse(renaming.parts().get(between).name());
                found.add(new Incompatibility(
                        Incompatibility.Kind.UNREADABLE,
                        older.id(),
                        name,
                        "The component " + name + " of " + className + " was renamed to " + renamed
                                + ", and another one has its name, which would get its values. Keep " + renamed
                                + " with @Formerly(\"" + name + "\")."));
            }
        }
        return found;
    }

    /** @param needsSameRename whether the two fields must also share a former name */
    private void pairNamesakes(boolean needsSameRename) {
        for (int i : own.free().toArray()) {
            FieldSchema field = own.field(i);
            int j = stored.freeNamed(field.name());
            if (j != NONE
                    && (!needsSameRename
                            || field.formerNames().stream()
                                    .anyMatch(stored.field(j).formerNames()::contains))) {
                own.pair(i, stored, j);
            }
        }
    }

    /** Leaves a removed field without a partner if a renamed one has taken its name. */
    private static void excludeReplaced(Side newer, Side older) {
        for (int i : newer.free().toArray()) {
            FieldSchema field = newer.field(i);
            int namesake = older.freeNamed(field.name());
            if (namesake != NONE
                    && newer.hasRemoved(field)
                    && !older.hasRemoved(field)
                    && older.predecessorOf(field) != NONE) {
                older.partners[namesake] = NONE;
            }
        }
    }

    /** Pairs one renamed field with its predecessor, and returns whether there was one. */
    private boolean pairRenamed(Side newer, Side older) {
        for (int i : newer.free().toArray()) {
            int j = older.claimedBy(newer.field(i));
            boolean isRenamedAgain =
                    j != NONE && older.free().anyMatch(k -> k != j && newer.claimedBy(older.field(k)) == i);
            if (j != NONE && !isRenamedAgain) {
                if (newer.free().anyMatch(k -> k != i && older.claimedBy(newer.field(k)) == j)) {
                    ambiguous.add(older.field(j).name());
                }
                newer.pair(i, older, j);
                return true;
            }
        }
        return false;
    }

    /** Returns the fields that have exchanged their names among each other, with their predecessors. */
    private static Map<Integer, Integer> exchanged(Side newer, Side older) {
        Map<Integer, Integer> predecessors = new TreeMap<>();
        for (int start : newer.free().toArray()) {
            int i = start;
            for (int steps = 0; i != NONE && steps < newer.partners.length; steps++) {
                int j = older.predecessorOf(newer.field(i));
                i = j == NONE ? NONE : newer.freeNamed(older.field(j).name());
                if (i == start) {
                    predecessors.put(start, older.predecessorOf(newer.field(start)));
                    break;
                }
            }
        }
        return predecessors;
    }
}
