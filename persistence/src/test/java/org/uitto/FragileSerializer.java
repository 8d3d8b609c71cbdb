package org.uitto;

import java.io.NotSerializableException;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Serializer for {@link Fragile} that fails in the way the object specifies. */
public final class FragileSerializer extends SerializerWithStringManifest {
    /** Configuration that registers this serializer. */
    public static final String SETTINGS = """
            pekko.jvm-exit-on-fatal-error = off
            pekko.actor.serializers.fragile = "org.uitto.FragileSerializer"
            pekko.actor.serialization-bindings."org.uitto.FragileSerializer$Fragile" = fragile
            """;

    /** The failure to simulate. */
    public enum Trouble {
        CLASS_MISSING_TO_WRITE,
        ENDLESS_TO_WRITE,
        CLASS_MISSING_TO_READ,
        REFUSED_TO_READ
    }

    /** An object that can't be written, or can't be read again. */
    public record Fragile(Trouble trouble) {}

    @Override
    public int identifier() {
        return 4711;
    }

    @Override
    public String manifest(Object object) {
        return "";
    }

    @Override
    public byte[] toBinary(Object object) {
        Trouble trouble = ((Fragile) object).trouble();
        if (trouble == Trouble.CLASS_MISSING_TO_WRITE) {
            throw new NoClassDefFoundError("gone/Helper");
        } else if (trouble == Trouble.ENDLESS_TO_WRITE) {
            throw new StackOverflowError();
        }
        return trouble.name().getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
        Trouble trouble = Trouble.valueOf(new String(bytes, StandardCharsets.US_ASCII));
        if (trouble == Trouble.REFUSED_TO_READ) {
            throw new NotSerializableException("its class has changed");
        }
        throw new NoClassDefFoundError("gone/Helper");
    }
}
