package org.uitto.laboratory.simulate.program;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.pekko.serialization.jackson.JacksonMigration;

/** The Jackson migration of {@link Edit#FILL_FIELD}. */
class StateMigration extends JacksonMigration {
    @Override
    public int currentVersion() {
        return 2;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode json) {
        if (fromVersion < currentVersion()) {
            ObjectNode total = (ObjectNode) json.findValue("total");
            total.put("negated", -total.get("value").asLong());
        }
        return json;
    }

    /** The release before it, which reads the next version. */
    static final class Forward extends StateMigration {
        @Override
        public int currentVersion() {
            return 1;
        }

        @Override
        public int supportedForwardVersion() {
            return 2;
        }
    }

    /** The release after it. */
    static final class Refusing extends StateMigration {
        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            throw new IllegalArgumentException("The migration of version " + fromVersion + " was removed");
        }
    }
}
