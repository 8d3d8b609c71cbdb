package org.uitto.internal.settings;

import java.net.URL;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Version;

/**
 * Rejects a Pekko with which Uitto would fail later with a {@code LinkageError}.
 *
 * <p>With mixed versions or Scala suffixes, Pekko itself may fail first, with a {@link NoSuchMethodError}.
 */
public final class PekkoVersionCheck {
    private static final String GUIDE = " See \"Pekko versions\" in docs/reference/compatibility.md.";

    private PekkoVersionCheck() {}

    /** Throws a {@link ConfigurationException} if Pekko is too old or too new, or is on the class path for two versions of Scala. */
    public static void run(ClassLoader classes) {
        requireSupported(Version.current());
        List<String> sources = classes.resources("org/apache/pekko/actor/ActorSystem.class")
                .map(URL::toString)
                .toList();
        if (sources.stream().anyMatch(source -> source.contains("pekko-actor_2.13"))
                && sources.stream().anyMatch(source -> source.contains("pekko-actor_3"))) {
            throw new ConfigurationException(
                    "The class path has both the Scala 2.13 and the Scala 3 build of Apache Pekko: "
                            + String.join(", ", sources)
                            + ". To use the Scala 3 build, exclude the group org.apache.pekko from the"
                            + " dependency on Uitto." + GUIDE);
        }
    }

    static void requireSupported(String version) {
        if (version.matches("1\\.[0-6]\\..*")) {
            throw new ConfigurationException("Uitto needs Apache Pekko 1.7 or later, but the class path has " + version
                    + ". Update all Pekko modules to the same newer version." + GUIDE);
        } else if (!version.startsWith("1.")) {
            throw new ConfigurationException("This Uitto version does not support Apache Pekko " + version
                    + ", which is on the class path: it relies on internals of Pekko 1. Set all Pekko modules to the same version of 1.7."
                    + GUIDE);
        }
    }
}
