package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import org.apache.pekko.ConfigurationException;
import org.uitto.kryo.internal.schema.RegisteredType;

/**
 * Decides whether remote messages include the schemas of their classes. Release 0.1 cannot read such messages, so by
 * default they are included only after an operator has upgraded the protocol version. Thread-safe.
 */
final class MessageSchemaPolicy {
    private static final String SETTING = "describe-messages";
    private static final String AGREED = "agreed";

    private final boolean awaitAgreement;
    private volatile boolean includesSchemas;

    /** @param config the settings under {@code uitto.kryo} */
    MessageSchemaPolicy(Config config) {
        String wanted = config.getString(SETTING);
        this.awaitAgreement = wanted.equals(AGREED);
        try {
            this.includesSchemas = !awaitAgreement && config.getBoolean(SETTING);
        } catch (ConfigException.WrongType e) {
            throw new ConfigurationException(
                    "uitto.kryo." + SETTING + " is \"" + wanted + "\". Set it to agreed, on or off.", e);
        }
    }

    boolean includesSchemas() {
        return includesSchemas;
    }

    /**
     * Decides for a value that is serialized to an array. Pekko does that both for storage and for a message inside a wrapper, such as a
     * {@code StatusReply} or an actor selection. An application's value may thus be stored, and always needs its schemas.
     */
    boolean includesSchemasInArray(RegisteredType type, ClassShapes schemas) {
        return includesSchemas
                || KeptRecord.class.isAssignableFrom(type.type())
                || schemas.all().stream().anyMatch(schema -> schema.id() >= RegisteredType.FIRST_USER_ID);
    }

    /** Records that all nodes can read schemas from now on. */
    void onUpgraded() {
        includesSchemas |= awaitAgreement;
    }
}
