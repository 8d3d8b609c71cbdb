package org.uitto.kryo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.ConfigurationException;
import org.junit.jupiter.api.Test;

class MessageSchemaPolicyTest {
    private static MessageSchemaPolicy of(String setting) {
        return new MessageSchemaPolicy(ConfigFactory.parseString("describe-messages = " + setting));
    }

    private static boolean includesSchemasAfterUpgrade(MessageSchemaPolicy policy) {
        policy.onUpgraded();
        return policy.includesSchemas();
    }

    @Test
    void includesSchemasAfterUpgradeUnlessConfiguredOtherwise() {
        assertFalse(of("agreed").includesSchemas());
        assertTrue(includesSchemasAfterUpgrade(of("agreed")));
        assertFalse(includesSchemasAfterUpgrade(of("off")));
        assertTrue(of("on").includesSchemas());
    }

    @Test
    void rejectsAnInvalidSetting() {
        ConfigurationException refusal = assertThrows(ConfigurationException.class, () -> of("yess"));

        assertEquals("uitto.kryo.describe-messages is \"yess\". Set it to agreed, on or off.", refusal.getMessage());
    }
}
