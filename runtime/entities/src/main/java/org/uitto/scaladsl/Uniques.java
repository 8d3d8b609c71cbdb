package org.uitto.scaladsl;

import java.util.Objects;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import scala.Function1;
import scala.Option;
import scala.jdk.javaapi.OptionConverters;

/** Defines a {@link Unique} constraint with Scala's types. */
public final class Uniques {
    private Uniques() {}

    /** Defines a constraint whose function returns an {@code Option}; see {@link Unique#of}. */
    public static <State> Unique<State> of(
            EntityTypeKey<?> typeKey, String name, int version, Function1<State, Option<Key>> function) {
        return Unique.of(
                typeKey,
                name,
                version,
                state -> OptionConverters.toJava(Objects.requireNonNull(
                        function.apply(state), "The function of a unique constraint returned null instead of None")));
    }
}
