package org.uitto.internal.settings;

import com.typesafe.config.Config;
import org.apache.pekko.ConfigurationException;
import org.uitto.settings.internal.ConfigFiles;

/** Reports an invalid setting. The public API rethrows it as {@code InvalidSettings}. */
public final class SettingException extends ConfigurationException {
    private static final long serialVersionUID = 1;

    private SettingException(String message) {
        super(message);
    }

    /** Creates the exception for the setting at {@code path}; {@code problem} describes the problem and the fix. */
    public static SettingException at(Config config, String path, String problem) {
        String where = config.hasPath(path) ? config.getValue(path).origin().description() : "missing";
        if (where.startsWith("reference.conf")) {
            where = "not set, this is the default"; // Users should not be sent to edit reference.conf.
        }
        return new SettingException(path + " (" + where + "): " + problem);
    }

    /** Throws if a configuration file is not UTF-8, or has line ends that hide settings. Any other check would blame a setting. */
    public static void checkFiles(Config config, ClassLoader loader) {
        try {
            ConfigFiles.check(config, loader);
        } catch (ConfigurationException e) {
            throw new SettingException(String.valueOf(e.getMessage()));
        }
    }
}
