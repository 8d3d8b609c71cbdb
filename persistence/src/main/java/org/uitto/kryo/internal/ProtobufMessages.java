package org.uitto.kryo.internal;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Access to Protobuf's Java classes, whose fields include caches. They are recognized by name, because Protobuf is no dependency. */
public final class ProtobufMessages {
    private static final Set<String> PACKAGES = Set.of("com.google.protobuf", "org.apache.pekko.protobufv3.internal");

    /** Protobuf's {@code MessageLite} or {@code ByteString}, if the class is one. */
    private static final ClassValue<Optional<Class<?>>> BASE = new ClassValue<>() {
        @Override
        protected Optional<Class<?>> computeValue(Class<?> type) {
            if (PACKAGES.contains(type.getPackageName())
                    && Set.of("MessageLite", "ByteString").contains(type.getSimpleName())) {
                return Optional.of(type);
            }
            return ClassModel.supertypesOf(type)
                    .flatMap(supertype -> get(supertype).stream())
                    .findFirst();
        }
    };

    private ProtobufMessages() {}

    /** Returns whether the class is a message or a byte string. */
    public static boolean includes(Class<?> type) {
        return BASE.get(type).isPresent();
    }

    /** Returns whether the class is a message. */
    public static boolean isMessage(Class<?> type) {
        return BASE.get(type).filter(Class::isInterface).isPresent();
    }

    /** Returns the bytes of a message, with its maps sorted by key, or of a byte string; null for any other value. */
    static byte @Nullable [] deterministicBytes(Object value) {
        Class<?> base = BASE.get(value.getClass()).orElse(null);
        if (base == null) {
            return null;
        } else if (!base.isInterface()) {
            return (byte[]) Reflection.call(Reflection.method(base, "toByteArray"), value);
        }
        byte[] bytes = new byte[(Integer) Reflection.call(Reflection.method(base, "getSerializedSize"), value)];
        Class<?> stream = Reflection.load(base.getClassLoader(), base.getPackageName() + ".CodedOutputStream");
        Object output = Reflection.call(Reflection.method(stream, "newInstance", byte[].class), null, (Object) bytes);
        Reflection.call(Reflection.method(stream, "useDeterministicSerialization"), output);
        Reflection.call(Reflection.method(base, "writeTo", stream), value, output);
        return bytes;
    }
}
