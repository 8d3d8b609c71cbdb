package org.uitto.replicated.internal.codec;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.internal.release.HighestVersions;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.replicated.RequiresAllFields;

/**
 * Keeps an older {@code @SchemaVersion} from overwriting a newer one. The release that has computed a state decides: the caller's for
 * the classes in a command with {@link RequiresAllFields}, and the leader's for all others. See {@code docs/internals/mechanisms/releases.md}.
 */
public final class OverwriteCheck {
    private final KryoCodec kryo;
    private final HighestVersions highest;

    public OverwriteCheck(KryoCodec kryo) {
        this.kryo = kryo;
        this.highest = kryo.versions().highest();
    }

    /**
     * Returns false if no command with these schemas needs {@link #admit}, which is the case outside of a migration's rollout.
     *
     * @param sentAs the caller's schemas; none for a caller in this process
     */
    public boolean appliesTo(ClassShapes sentAs) {
        for (ClassSchema sent : sentAs.all()) {
            int own = highest.ownVersionOf(sent.id());
            if (sent.version() != own && own != Integer.MAX_VALUE) {
                return true;
            }
        }
        return !highest.outdated().isEmpty();
    }

    /** Records the newer versions in a caller's command, and returns why it is rejected. */
    public Optional<String> admit(Object command, ClassShapes sentAs) {
        return admit(command, sentAs, false);
    }

    /** Like {@link #admit}, for a stashed command or a durable message. Only an outdated leader refuses it, or it would wait forever. */
    Optional<String> admitStored(Object command, ClassShapes storedAs) {
        return admit(command, storedAs, true);
    }

    private Optional<String> admit(Object command, ClassShapes writtenAs, boolean isStored) {
        boolean overwrites = command instanceof RequiresAllFields strict && strict.overwritesValues();
        if (!overwrites && writtenAs.isEmpty()) {
            return Optional.empty();
        }
        List<ClassSchema> written = classesIn(command).stream()
                .map(own -> writtenAs.all().stream()
                        .filter(each -> each.id() == own.id())
                        .findAny()
                        .orElse(own))
                .toList();
        written.forEach(each -> highest.record(each.id(), each.version()));
        return written.stream()
                .filter(each -> overwrites && each.version() < highest.of(each.id()))
                .filter(each -> !isStored || highest.isOutdated(each.id()))
                .findFirst()
                .map(each -> "The caller's release " + highest.describe(each.id(), each.version()));
    }

    /**
     * Returns why the leader must not store {@code events} in place of a whole state.
     *
     * @param isAdmitted whether {@code command} has passed {@link #admit}, which those that an entity sends to itself have not
     */
    public Optional<String> refusalOfWrite(Object command, boolean isAdmitted, Stream<?> events) {
        List<Integer> outdated = highest.outdated();
        if (outdated.isEmpty()) {
            return Optional.empty();
        }
        List<ClassSchema> ofCaller =
                isAdmitted && command instanceof RequiresAllFields ? classesIn(command) : List.of();
        return events.flatMap(event -> classesIn(event).stream())
                .filter(each -> outdated.contains(each.id()) && !ofCaller.contains(each))
                .findFirst()
                .map(each -> "the leader's release " + highest.describe(each.id(), each.version()));
    }

    /** The schemas that come with a value may include those of other values. */
    private List<ClassSchema> classesIn(Object value) {
        try {
            return kryo.rest(value).shapes().all();
        } catch (KryoSerializationException _) {
            return List.of(); // A local command need not be serializable, and such an event is rejected.
        }
    }
}
