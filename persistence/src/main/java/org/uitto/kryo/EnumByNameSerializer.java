package org.uitto.kryo;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.HashMap;
import java.util.Map;

/**
 * Serializes an enum constant by name. Kryo's default is the ordinal, which silently changes its meaning when a
 * constant is inserted.
 */
final class EnumByNameSerializer<E extends Enum<E>> extends ImmutableSerializer<E> {
    private final Class<E> type;
    private final int id;
    private final Map<String, E> byName = new HashMap<>();

    /** @param id the id of the class */
    EnumByNameSerializer(Class<E> type, int id) {
        this.type = type;
        this.id = id;
        for (E constant : type.getEnumConstants()) {
            for (String formerName : formerNames(constant)) {
                byName.put(formerName, constant);
            }
        }
        for (E constant : type.getEnumConstants()) { // Current names take precedence over former ones.
            byName.put(constant.name(), constant);
        }
    }

    private static String[] formerNames(Enum<?> constant) {
        try {
            Formerly formerly =
                    constant.getDeclaringClass().getField(constant.name()).getAnnotation(Formerly.class);
            return formerly == null ? new String[0] : formerly.value();
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void write(Kryo kryo, Output output, E constant) {
        output.writeString(constant.name());
    }

    @Override
    public E read(Kryo kryo, Input input, Class<? extends E> same) {
        String name = input.readString();
        E constant = byName.get(name);
        if (constant == null) {
            throw new UnknownTypeException(
                    Omission.ofPart(id, type, String.valueOf(name)),
                    type.getName() + " has no constant " + name + " on this node. If it was renamed,"
                            + " annotate it with @Formerly(\"" + name + "\"); if it was removed, put it back, or"
                            + " annotate the one that replaces it; if it is new, update this node.");
        } else if (!constant.name().equals(name) && kryo instanceof UittoKryo own) {
            own.readContext().reportOtherVersion(type);
        }
        return constant;
    }
}
