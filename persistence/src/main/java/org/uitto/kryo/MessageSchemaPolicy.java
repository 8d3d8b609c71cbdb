package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import org.apache.pekko.ConfigurationException;

/**
 * Decides whether remote messages include the schemas of their classes. By default, they do once the process hosts a replica. Thread-safe.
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

    /** Records that the process hosts a replica. */
    void onUpgraded() {
        includesSchemas |= awaitAgreement;
    }
}
