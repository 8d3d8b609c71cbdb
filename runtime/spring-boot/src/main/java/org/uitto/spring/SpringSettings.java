package org.uitto.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.uitto.internal.settings.SettingException;
import org.uitto.settings.Finding;
import org.uitto.settings.SettingsReview;

/** Reads the settings below {@code uitto} and {@code pekko} from Spring's environment. Spring's binder would need a class for each block. */
final class SpringSettings {
    static final Set<String> ROOTS = Set.of("uitto", "pekko");

    private static final Pattern WORD = Pattern.compile("\\[[^]]*]+|[^.\\[]+");

    private static final Pattern SERVICE_LINK =
            Pattern.compile("\\w+_(SERVICE_(HOST|PORT(_\\w+)?)|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    /** Pekko's own hooks would stop the node while the web server still completes its requests. */
    private static final String STARTER_DEFAULTS =
            "pekko { jvm-shutdown-hooks = off, coordinated-shutdown.run-by-jvm-shutdown-hook = off }";

    /**
     * A property of one source.
     *
     * @param isVariable whether it is an environment variable, whose name does not show where a key ends
     * @param origin the place that error messages name
     */
    record Property(PropertySource<?> source, boolean isVariable, Object value, String origin) {
        /** Returns whether other programs share the source's names, as Kubernetes does with {@code UITTO_SERVICE_HOST}. */
        boolean isOfTheProcess() {
            return isVariable || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        }
    }

    private SpringSettings() {}

    /**
     * Returns Spring's settings over those of {@code application.conf} and {@code uitto.conf}, unresolved and without the reference defaults.
     *
     * @throws org.apache.pekko.ConfigurationException if a name is unknown or a value is invalid
     */
    static Config read(ConfigurableEnvironment environment, ClassLoader loader) {
        SettingException.checkFiles(ConfigFactory.empty(), loader);
        Config defaults = SettingsReview.defaults(loader);
        SettingTree tree = new SettingTree("", defaults.root());
        var sources = new ArrayList<>(environment.getPropertySources().stream().toList());
        Collections.reverse(sources); // The source with the highest precedence is applied last.
        for (PropertySource<?> source : sources) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                new TreeSet<>(List.of(listed.getPropertyNames())).forEach(name -> add(tree, source, name));
            }
        }
        Config own = ((ConfigObject) tree.toValue(environment)).toConfig();
        Config all = own.withFallback(defaults);
        for (Finding finding : SettingsReview.of(all, defaults)) {
            if (finding.isRefused()) {
                throw SettingException.at(all, finding.path(), finding.text());
            }
        }
        return own.withFallback(ConfigFactory.defaultOverrides(loader))
                .withFallback(ConfigFactory.parseApplicationReplacement(loader)
                        .orElseGet(() -> ConfigFactory.parseResources(loader, "application.conf")))
                .withFallback(ConfigFactory.parseString(STARTER_DEFAULTS))
                .withFallback(ConfigFactory.parseResources(loader, "uitto.conf"));
    }

    private static void add(SettingTree tree, PropertySource<?> source, String name) {
        boolean isVariable = source instanceof SystemEnvironmentPropertySource;
        List<String> words = isVariable
                ? List.of(name.toLowerCase(Locale.ROOT).split("[_.]+", 0))
                : WORD.matcher(name).results().map(MatchResult::group).toList();
        boolean isOfTheStarter = String.join(".", words).equalsIgnoreCase(EnabledCondition.PROPERTY);
        if (!isOfTheStarter
                && !(isVariable && isServiceLink(source, name))
                && words.size() > 1
                && ROOTS.contains(words.getFirst().toLowerCase(Locale.ROOT))) {
            Object origin = isVariable ? "the environment variable " + name : OriginLookup.getOrigin(source, name);
            Object value = Objects.requireNonNullElse(source.getProperty(name), "");
            tree.put(words, new Property(source, isVariable, value, Objects.toString(origin, source.getName())));
        }
    }

    /** Returns whether Kubernetes has set this variable for a Service, whose name may resemble a setting. */
    private static boolean isServiceLink(PropertySource<?> source, String name) {
        return SERVICE_LINK.matcher(name).matches()
                || (name.endsWith("_PORT")
                        && String.valueOf(source.getProperty(name)).matches("(tcp|udp|sctp)://.*"));
    }
}
