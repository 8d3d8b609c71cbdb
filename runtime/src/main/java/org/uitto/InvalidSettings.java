package org.uitto;

import com.typesafe.config.Config;
import org.apache.pekko.ConfigurationException;

/**
 * Thrown for an invalid configuration. The message names the setting, the file and line where it is set, the problem
 * and the fix.
 */
public final class InvalidSettings extends ConfigurationException {
    private static final long serialVersionUID = 1;

    private InvalidSettings(String message) {
        super(message);
    }

    /** Creates the exception for the setting at {@code path}; {@code problem} describes the problem and the fix. */
    static InvalidSettings at(Config config, String path, String problem) {
        String where = config.hasPath(path) ? config.getValue(path).origin().description() : "missing";
        if (where.startsWith("reference.conf")) {
            where = "not set, this is the default"; // Users should not be sent to edit reference.conf.
        }
        return new InvalidSettings(path + " (" + where + "): " + problem);
    }
}
