package org.uitto.kryo;

import com.esotericsoftware.kryo.ClassResolver;
import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.IdentityMap;
import com.esotericsoftware.kryo.util.IntMap;
import java.util.Objects;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.UnknownTypeException;
import org.uitto.kryo.internal.schema.RegisteredType;
import org.uitto.kryo.internal.schema.RegistrationTable;

/**
 * Writes a class as a varint: its id plus 1, or 0 for null. Class names are never read, so input cannot make it load a
 * class. One per Kryo instance; creates the serializers lazily.
 */
@SuppressWarnings("rawtypes")
final class FixedClassResolver implements ClassResolver {
    private final RegistrationTable table;
    private final IdentityMap<Class<?>, Registration> byClass = new IdentityMap<>();
    private final IntMap<Registration> byId = new IntMap<>();

    private @Nullable Kryo kryo;
    private boolean open;

    FixedClassResolver(RegistrationTable table) {
        this.table = table;
    }

    /** Ends the phase in which Kryo's constructor registers its default classes, which are ignored. */
    void open() {
        open = true;
    }

    @Override
    public void setKryo(Kryo kryo) {
        this.kryo = kryo;
    }

    @Override
    public Registration register(Registration registration) {
        if (open) {
            throw new IllegalStateException("Class " + registration.getType().getName() + " is registered too late."
                    + " Let it implement KryoSerializable, or register it in a KryoRegistrar.");
        }
        return registration;
    }

    @Override
    public @Nullable Registration unregister(int classId) {
        return null;
    }

    @Override
    public Registration registerImplicit(Class type) {
        throw new UnregisteredClassInGraph(type);
    }

    @Override
    public @Nullable Registration getRegistration(Class type) {
        Registration registration = byClass.get(type);
        return registration != null || !open ? registration : find(type);
    }

    @Override
    public @Nullable Registration getRegistration(int classId) {
        Registration registration = byId.get(classId);
        if (registration != null || !open) {
            return registration;
        }
        RegisteredType registered = table.byId(classId);
        return registered == null ? null : instantiate(registered);
    }

    @Override
    public @Nullable Registration writeClass(Output output, @Nullable Class type) {
        if (type == null) {
            output.writeByte(0);
            return null;
        }
        Registration registration = Objects.requireNonNull(kryo).getRegistration(type);
        if (registration.getSerializer() instanceof RegisteredLibrarySerializer) {
            ((UittoKryo) kryo).libraryProgress().isIdPending = true;
        } else {
            output.writeVarInt(registration.getId() + 1, true);
        }
        return registration;
    }

    @Override
    public @Nullable Registration readClass(Input input) {
        ValueCapture capture = ((UittoKryo) Objects.requireNonNull(kryo)).capture();
        int position = capture.isActive() ? input.position() : 0; // A ChunkedInput would load all its bytes.
        int written = input.readVarInt(true);
        if (written == 0) {
            return null;
        }
        Registration registration = getRegistration(written - 1);
        if (registration == null) {
            throw new UnknownTypeException(
                    Omission.ofClass(written - 1),
                    ((UittoKryo) Objects.requireNonNull(kryo)).describeUnknown(written - 1));
        }
        capture.onClass(registration, position);
        return registration;
    }

    @Override
    public void reset() {
        // No state is kept between messages.
    }

    private @Nullable Registration find(Class<?> type) {
        // Not in the table, where it would change the schemas of the classes that have such a field.
        boolean isByteString = ByteString.class.isAssignableFrom(type) && table.of(type) == null;
        RegisteredType registered = isByteString ? table.byId(ByteStringSerializer.ID) : table.find(type);
        if (registered == null) {
            return null;
        }
        Registration registration = byId.get(registered.id());
        if (registration == null) {
            registration = instantiate(registered);
        }
        byClass.put(type, registration);
        return registration;
    }

    private Registration instantiate(RegisteredType registered) {
        Registration registration = new Registration(
                registered.type(),
                ((UittoKryo) Objects.requireNonNull(kryo)).newSerializer(registered),
                registered.id());
        byId.put(registered.id(), registration);
        return registration;
    }
}
