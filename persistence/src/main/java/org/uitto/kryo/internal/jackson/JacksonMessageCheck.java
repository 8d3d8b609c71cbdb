package org.uitto.kryo.internal.jackson;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.Serializer;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.jackson.UnknownPropertyFinder.Unknown;

/**
 * Finds the properties that Jackson has skipped in a message. Unlike {@link JacksonVersionCheck}, it does not know the structure of the
 * writer's class. A message is parsed only if this node would write it with other bytes. Thread-safe.
 */
public final class JacksonMessageCheck {
    private final ExtendedActorSystem system;
    private final Map<Serializer, UnknownPropertyFinder> finders = new ConcurrentHashMap<>();
    private final Set<Class<?>> warned = ConcurrentHashMap.newKeySet();

    public JacksonMessageCheck(ExtendedActorSystem system) {
        this.system = system;
    }

    /**
     * Checks a {@code value} that {@code serializer}, one of Jackson's, has read from {@code bytes} without a migration.
     *
     * @param skipped receives a description of each unknown property with a value
     * @return why it is refused: an object in it has an unknown property and lacks a known one, as after a rename
     */
    public Optional<String> check(Object value, Serializer serializer, byte[] bytes, Consumer<String> skipped) {
        for (Unknown unknown : skippedIn(value, serializer, bytes)) {
            if (unknown.renamedFrom().isPresent()) {
                return Optional.of("The data has the unknown property " + unknown.property() + ", and lacks "
                        + unknown.renamedFrom().get()
                        + ". If that is a rename, first deploy a release that reads both names with @JsonAlias. List a removed property in @Removed."
                        + " If the data is newer, update this node.");
            } else if (unknown.hasValue()) {
                skipped.accept(unknown.property());
            }
        }
        return Optional.empty();
    }

    private Set<Unknown> skippedIn(Object value, Serializer serializer, byte[] bytes) {
        try {
            byte[] rewritten =
                    Serialization$.MODULE$.withTransportInformation(system, () -> serializer.toBinary(value));
            if (Arrays.equals(bytes, rewritten)) {
                return Set.of();
            }
            UnknownPropertyFinder finder = finders.computeIfAbsent(serializer, UnknownPropertyFinder::new);
            Set<Unknown> unknown = finder.find(bytes, value.getClass());
            if (!unknown.isEmpty()) {
                // This release also writes type ids and computed properties, which no field reads.
                Set<String> written = finder.find(rewritten, value.getClass()).stream()
                        .map(Unknown::property)
                        .collect(Collectors.toSet());
                unknown.removeIf(each -> written.contains(each.property()));
            }
            return unknown;
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            if (warned.add(value.getClass())) {
                LoggerFactory.getLogger(JacksonMessageCheck.class)
                        .warn(
                                "Cannot check a received {} for renamed Jackson properties. Change this class only in two releases; see docs/operate/releases.md.",
                                value.getClass().getName(),
                                e);
            }
            return Set.of();
        }
    }
}
