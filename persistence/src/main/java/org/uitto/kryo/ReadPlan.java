package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.kryo.internal.schema.RegistrationTable;
import org.uitto.kryo.internal.schema.ShapePart;

/**
 * How objects of a class are read that another version of it has written: which part goes where.
 *
 * <p>Parts are known by name and kind. One that is only here gets its default, one that is only there is left out. Where both are
 * and are of one kind, it may be one part under two names: that is refused until {@link Formerly} or {@link Removed} says what it is.
 */
final class ReadPlan {
    /** Stands for the index of a part that this node's class does not have. */
    static final int LEFT_OUT = -1;

    private final ClassSchema written;
    private final int[] targets;
    private final boolean same;
    private final List<Omission> omissions;
    private final @Nullable String refusal;

    private ReadPlan(
            ClassSchema written, int[] targets, boolean same, List<Omission> omissions, @Nullable String refusal) {
        this.written = written;
        this.targets = targets;
        this.same = same;
        this.omissions = omissions;
        this.refusal = refusal;
    }

    /** Whether all stands as this node's class has it. */
    boolean isSame() {
        return same;
    }

    /** The parts in the bytes, in order. */
    List<ShapePart> written() {
        return written.parts();
    }

    /** Which part of this node's class the {@code i}th in the bytes is, or {@link #LEFT_OUT}. */
    int target(int i) {
        return targets[i];
    }

    /** Refuses what can't be read for certain, and tells what is left out without being {@link Removed}. */
    void apply(ReadContext reading) {
        if (refusal != null) {
            throw new KryoException(refusal);
        }
        for (int i = 0; i < omissions.size(); i++) {
            reading.omitted(omissions.get(i));
        }
    }

    /**
     * The plan for objects of {@code type}.
     *
     * @param own the shape that the class has here
     * @param written the one that it had there; null if objects of this id were of no class with a shape
     */
    static ReadPlan of(Class<?> type, ClassSchema own, @Nullable ClassSchema written, RegistrationTable table) {
        if (own.equals(written)) {
            return new ReadPlan(own, new int[0], true, List.of(), null);
        } else if (written == null || written.form() != own.form()) {
            return refused(own, anotherClass(type, own));
        }
        return new Matching(type, own, written, table).plan();
    }

    private static ReadPlan refused(ClassSchema written, String reason) {
        return new ReadPlan(written, new int[0], false, List.of(), reason);
    }

    private static String anotherClass(Class<?> type, ClassSchema own) {
        return "What was written under the id " + own.id() + " was no " + type.getName()
                + ". Give the class that it was its id back, and " + type.getName()
                + " another one, in uitto.kryo.registrations.";
    }

    /** Finds out what became of each part. */
    private static final class Matching {
        private final Class<?> type;
        private final ClassSchema own;
        private final ClassSchema written;
        private final RegistrationTable table;
        private final int[] targets;
        private final boolean[] taken;

        Matching(Class<?> type, ClassSchema own, ClassSchema written, RegistrationTable table) {
            this.type = type;
            this.own = own;
            this.written = written;
            this.table = table;
            this.targets = new int[written.parts().size()];
            this.taken = new boolean[own.parts().size()];
            Arrays.fill(targets, LEFT_OUT);
        }

        ReadPlan plan() {
            match(true);
            match(false);
            for (int i = 0; i < targets.length; i++) {
                if (targets[i] != LEFT_OUT) {
                    ShapePart here = own.parts().get(targets[i]);
                    if (!here.isOfSameKind(written.parts().get(i), table)) {
                        return refused(written, retyped(written.parts().get(i), here));
                    }
                }
            }
            List<ShapePart> gone = goneParts();
            List<ShapePart> added = addedParts();
            for (ShapePart lost : gone) {
                for (ShapePart fresh : added) {
                    if (fresh.isOfSameKind(lost, table)) {
                        return refused(written, renamed(lost, fresh));
                    }
                }
            }
            boolean nothingInCommon = Arrays.stream(targets).allMatch(target -> target == LEFT_OUT);
            if (nothingInCommon && !gone.isEmpty() && !added.isEmpty()) {
                return refused(written, anotherClass(type, own));
            }
            List<Omission> omissions = gone.stream()
                    .map(part -> Omission.ofPart(own.id(), type, part.name()))
                    .toList();
            return new ReadPlan(written, targets, isInOrder(), omissions, null);
        }

        private boolean isInOrder() {
            for (int i = 0; i < targets.length; i++) {
                if (targets[i] != i) {
                    return false;
                }
            }
            return targets.length == taken.length;
        }

        /** The names that parts have now go before those that they had once. */
        private void match(boolean byPresentName) {
            for (int i = 0; i < targets.length; i++) {
                ShapePart there = written.parts().get(i);
                for (int j = 0; j < taken.length && targets[i] == LEFT_OUT; j++) {
                    ShapePart here = own.parts().get(j);
                    if (!taken[j] && (byPresentName ? here.name().equals(there.name()) : here.isSamePart(there))) {
                        targets[i] = j;
                        taken[j] = true;
                    }
                }
            }
        }

        /** What is in the bytes, is not here, and was not removed for good. */
        private List<ShapePart> goneParts() {
            List<ShapePart> gone = new ArrayList<>();
            for (int i = 0; i < targets.length; i++) {
                ShapePart part = written.parts().get(i);
                if (targets[i] == LEFT_OUT && !own.removed().contains(part.name())) {
                    gone.add(part);
                }
            }
            return gone;
        }

        /** What is here, is not in the bytes, and was not removed for good by whoever wrote them. */
        private List<ShapePart> addedParts() {
            List<ShapePart> added = new ArrayList<>();
            for (int j = 0; j < taken.length; j++) {
                ShapePart part = own.parts().get(j);
                if (!taken[j] && !written.removed().contains(part.name())) {
                    added.add(part);
                }
            }
            return added;
        }

        private String retyped(ShapePart there, ShapePart here) {
            return "The component " + here.name() + " of " + type.getName()
                    + " is of another type here than where it was"
                    + " written: " + here.describe(table) + ", not " + there.describe(table)
                    + ". Give it its type back, and what is new a name of its own.";
        }

        private String renamed(ShapePart there, ShapePart here) {
            return "The component " + there.name() + " (" + there.describe(table) + ") of " + type.getName()
                    + " is not there any more where this is read, and " + here.name()
                    + " is new. If it is the same under"
                    + " another name, annotate " + here.name() + " with @Formerly(\"" + there.name()
                    + "\"); if not, annotate " + type.getSimpleName() + " with @Removed(\"" + there.name() + "\").";
        }
    }
}
