package org.uitto.testkit.internal.support;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.internal.PrivateAccess;

/**
 * Formats users' values briefly: a record as its name and its components except actor references, anything else with
 * {@code toString}.
 */
public final class ValueFormatter {
    private static final int MAX_LENGTH = 160;

    private ValueFormatter() {}

    public static String text(Object value) {
        String text = value instanceof Record data ? recordText(data) : String.valueOf(value);
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 3) + "...";
    }

    /** Returns the first actor reference among a record's components. */
    public static Optional<ActorRef<?>> refIn(Object value) {
        if (value instanceof Record data) {
            for (RecordComponent component : data.getClass().getRecordComponents()) {
                if (ActorRef.class.isAssignableFrom(component.getType())) {
                    try {
                        PrivateAccess.tryOpen(component.getAccessor());
                        return Optional.ofNullable(
                                (ActorRef<?>) component.getAccessor().invoke(data));
                    } catch (ReflectiveOperationException _) {
                        return Optional.empty(); // The record's components are inaccessible.
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static String recordText(Record data) {
        List<String> parts = new ArrayList<>();
        for (RecordComponent component : data.getClass().getRecordComponents()) {
            if (ActorRef.class.isAssignableFrom(component.getType())) {
                continue;
            }
            try {
                PrivateAccess.tryOpen(component.getAccessor());
                parts.add(component.getName() + "=" + component.getAccessor().invoke(data));
            } catch (ReflectiveOperationException _) {
                return data.toString(); // The record's components are inaccessible.
            }
        }
        String name = data.getClass().getSimpleName();
        return parts.isEmpty() ? name : name + "[" + String.join(", ", parts) + "]";
    }
}
