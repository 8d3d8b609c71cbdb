package org.uitto.tools.commandline;

import com.typesafe.config.Config;
import java.util.Optional;

/** A top-level command that may run inside an application, whose settings then replace the environment variables. */
public interface ApplicationSettings {
    /** Returns the application's own settings, which may be unresolved; empty if the command runs by itself. */
    Optional<Config> applicationSettings();
}
