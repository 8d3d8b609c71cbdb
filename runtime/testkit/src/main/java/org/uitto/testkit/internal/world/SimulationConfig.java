package org.uitto.testkit.internal.world;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;

/**
 * The configuration of simulated actor systems: every {@code reference.conf}, then {@code uitto-simulation.conf}, then
 * the test's overrides. It is resolved once and can be shared, so create it once per test and not once per seed.
 * {@code application.conf} is not read, so that a simulation does not depend on its environment.
 */
public final class SimulationConfig {
    private static final String LIBRARY_EXTENSIONS = "pekko.library-extensions";
    private static final ClassLoader PARENT = SimulationConfig.class.getClassLoader();
    private static final Config SIMULATION = ConfigFactory.parseResources(PARENT, "uitto-simulation.conf");

    /** The library caches this for only one class loader, which each booting system replaces. */
    private static final Config REFERENCE = ConfigFactory.defaultReferenceUnresolved(PARENT);

    private static final SimulationConfig DEFAULTS = of(ConfigFactory.empty());

    private final Config config;
    private final ClassLoader loader;

    private SimulationConfig(Config config, ClassLoader loader) {
        this.config = config;
        this.loader = loader;
    }

    /** Returns the configuration without overrides. */
    public static SimulationConfig defaults() {
        return DEFAULTS;
    }

    /** Returns the configuration with {@code overrides}, which need not be resolved. */
    public static SimulationConfig of(Config overrides) {
        Config config =
                overrides.withFallback(SIMULATION).withFallback(REFERENCE).resolve(ConfigResolveOptions.defaults());
        return new SimulationConfig(withOrderedExtensions(config), new LeanLoader(PARENT));
    }

    /** Extensions start actors, so their order affects the run. Pekko lists them in the order of the class path. */
    private static Config withOrderedExtensions(Config config) {
        List<String> extensions = config.getStringList(LIBRARY_EXTENSIONS).stream()
                .sorted(Comparator.reverseOrder())
                .toList();
        return config.withValue(LIBRARY_EXTENSIONS, ConfigValueFactory.fromIterable(extensions));
    }

    /** Returns this configuration for an application whose classes come from {@code classes}. */
    public SimulationConfig withClasses(ClassLoader classes) {
        return new SimulationConfig(config, new LeanLoader(classes));
    }

    Config config() {
        return config;
    }

    ClassLoader loader() {
        return loader;
    }

    /**
     * A class loader that speeds up booting by hiding what each actor system would read again: the reference
     * configuration, which {@link #config} already contains, and the manifests of all jars.
     */
    private static final class LeanLoader extends ClassLoader {
        private static final Set<String> HIDDEN = Set.of("reference.conf", "META-INF/MANIFEST.MF");

        LeanLoader(ClassLoader parent) {
            super(parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return HIDDEN.contains(name) ? Collections.emptyEnumeration() : super.getResources(name);
        }
    }
}
