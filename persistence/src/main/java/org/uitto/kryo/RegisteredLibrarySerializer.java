package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Collection;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.HashCodes;
import org.uitto.kryo.internal.ThirdPartyCollectionType;
import org.uitto.kryo.internal.builtin.LibrarySerializer;
import scala.collection.mutable.ListBuffer;

/**
 * Serializes a {@link ThirdPartyCollectionType} to which the application has given an id, as versions 0.1 and 0.2 required. One per Kryo instance.
 *
 * <p>Those versions wrote the internal fields. That format is still written for every value for which they could write
 * it, so that their nodes can read it; hash tables are rebuilt when they are read. Any other value is written by {@link
 * LibrarySerializer}: a list longer than the depth limit, or a collection with unregistered nodes. So is, for a
 * {@linkplain CanonicalForm checksum}, a hash table whose hash codes differ between JVMs.
 */
final class RegisteredLibrarySerializer extends Serializer<Object> {
    /** The serializer factory of a registration that this class handles. */
    record Factory(Class<?> type, ThirdPartyCollectionType library) implements Function<Kryo, Serializer<?>> {
        @Override
        public Serializer<?> apply(Kryo kryo) {
            return new RegisteredLibrarySerializer(type, library, (UittoKryo) kryo);
        }
    }

    /** The state of the write in progress, shared by all of these serializers of a Kryo instance. */
    static final class Progress {
        /** The class id of the next value was held back, because it depends on the format. */
        boolean isIdPending;

        /** An enclosing value is being written by its fields, and falls back as a whole if a part fails. */
        boolean isWithinFields;
    }

    private final ThirdPartyCollectionType library;
    private final int id;
    private final Progress progress;
    private final @Nullable Serializer<Object> byFields;
    private final boolean canWriteFields;

    @SuppressWarnings("unchecked")
    private RegisteredLibrarySerializer(Class<?> type, ThirdPartyCollectionType library, UittoKryo kryo) {
        this.library = library;
        this.id = kryo.schemas().idOf(type);
        this.progress = kryo.libraryProgress();
        Serializer<Object> earlier;
        try {
            earlier = kryo.getDefaultSerializer(type);
        } catch (ConfigurationException _) {
            earlier = null; // Earlier versions refused the registration, so there is no such data.
        }
        this.byFields = earlier;
        this.canWriteFields = earlier != null && wasReadable(type);
    }

    /** PCollections cannot be filled in place, and Guava's multimaps keep their entries in transient fields. */
    private static boolean wasReadable(Class<?> type) {
        if (Collection.class.isAssignableFrom(type)) {
            return !type.getName().startsWith("org.pcollections.");
        }
        return ClassModel.of(type).fields().stream()
                .noneMatch(field -> field.isTransient() && !field.type().isPrimitive());
    }

    @Override
    public void write(Kryo kryo, Output output, Object value) {
        boolean writesId = progress.isIdPending;
        progress.isIdPending = false;
        if (!writesId || progress.isWithinFields) {
            if (writesId) {
                output.writeVarInt(id + 1, true);
            }
            writeFields(kryo, output, value);
            return;
        }
        UittoKryo own = (UittoKryo) kryo;
        Output scratch = own.takeScratch();
        if (succeeds(() -> writeFields(kryo, scratch, value))) {
            output.writeVarInt(id + 1, true);
            output.writeBytes(scratch.getBuffer(), 0, scratch.position());
        } else {
            output.writeVarInt(LibrarySerializer.ID + 1, true);
            LibrarySerializer byElements = (LibrarySerializer)
                    kryo.getRegistration(LibrarySerializer.ID).getSerializer();
            byElements.write(kryo, output, value);
        }
        own.releaseScratch(scratch);
    }

    /** Runs a write whose bytes may be discarded, and returns whether it succeeded. */
    static boolean succeeds(Runnable write) {
        try {
            AskHome.suspended(write);
            return true;
        } catch (KryoException _) {
            return false;
        }
    }

    private void writeFields(Kryo kryo, Output output, Object value) {
        if (byFields == null
                || !canWriteFields
                || (CanonicalForm.isActive() && !HashCodes.areStable(library.contents(value)))) {
            throw new KryoException("A " + value.getClass().getName() + " cannot be serialized field by field.");
        }
        boolean wasWithin = progress.isWithinFields;
        progress.isWithinFields = true;
        try {
            byFields.write(kryo, output, value);
        } finally {
            progress.isWithinFields = wasWithin;
        }
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<?> type) {
        if (byFields == null) {
            throw new KryoException(
                    "Unexpected id " + id + ": a " + type.getName() + " is never serialized with this id.");
        }
        Object value = byFields.read(kryo, input, type);
        if (!canWriteFields) {
            return value;
        }
        // Stored hash codes may be those of another JVM, and a ListBuffer refers to its last cell twice.
        CollectionContents contents = library.contents(value);
        return HashCodes.areStable(contents) && !(value instanceof ListBuffer)
                ? value
                : library.factory()
                        .create(new ThirdPartyCollectionType.Parts(
                                kryo.getClassLoader(), contents.comparator(), contents.toList()));
    }
}
