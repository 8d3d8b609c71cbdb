package org.uitto.kryo;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import org.apache.pekko.ConfigurationException;

/**
 * Whether messages to other nodes say how their classes look. Version 0.1 can't read them then, so by default they do once an operator has said
 * that it is gone for good. Thread-safe.
 */
final class MessageSchemaPolicy {
    private static final String SETTING = "describe-messages";
    private static final String AGREED = "agreed";

    private final boolean awaitAgreement;
    private volatile boolean areSent;

    /** As {@code config}, the settings of {@code uitto.kryo}, say. */
    MessageSchemaPolicy(Config config) {
        String wanted = config.getString(SETTING);
        this.awaitAgreement = wanted.equals(AGREED);
        try {
            this.areSent = !awaitAgreement && config.getBoolean(SETTING);
        } catch (ConfigException.WrongType e) {
            throw new ConfigurationException(
                    "uitto.kryo." + SETTING + " is \"" + wanted + "\". Write agreed, on or off.", e);
        }
    }

    boolean areSent() {
        return areSent;
    }

    /** From now on everybody reads them. */
    void agreed() {
        areSent |= awaitAgreement;
    }
}
