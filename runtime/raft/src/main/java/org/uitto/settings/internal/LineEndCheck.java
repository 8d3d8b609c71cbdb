package org.uitto.settings.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds HOCON files whose lines end with a carriage return alone. The parser reads such a file as one line, so its first comment hides all later settings. */
public final class LineEndCheck {
    private static final Pattern LONE_CARRIAGE_RETURN = Pattern.compile("\\S[ \\t]*+\\r[\\r \\t]*+\\S");

    private final ClassLoader loader;
    private final Set<String> visited = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    private LineEndCheck(ClassLoader loader) {
        this.loader = loader;
    }

    /** Returns the problem of the file with this name and text, if it has one. */
    public static Optional<String> ofText(String name, String text) {
        return name.matches(".*\\.(properties|json)")
                        || !LONE_CARRIAGE_RETURN.matcher(text).find()
                ? Optional.empty()
                : Optional.of(
                        name
                                + ": it has lines that end with a carriage return (CR) alone, which HOCON reads as one line. Save it with LF or CRLF line ends.");
    }

    /** Checks {@code file} and its includes. */
    public static Optional<String> ofFile(File file) {
        LineEndCheck check = new LineEndCheck(LineEndCheck.class.getClassLoader());
        check.visit(urlOf(file.getPath()));
        return check.problems.stream().findFirst();
    }

    /** Checks the files that {@code ConfigFactory.load} reads, those that the settings of {@code config} come from, and their includes. */
    public static Optional<String> ofApplication(Config config, ClassLoader loader) {
        LineEndCheck check = new LineEndCheck(loader);
        String file = System.getProperty("config.file");
        if (file != null) {
            check.visit(urlOf(file));
        } else if (System.getProperty("config.url") == null) {
            loader.resources(System.getProperty("config.resource", "application.conf")
                            .replaceFirst("^/", ""))
                    .forEach(check::visit);
        }
        config.entrySet().stream()
                .map(setting -> setting.getValue().origin())
                .filter(origin -> !"reference.conf".equals(origin.resource()))
                .forEach(origin -> check.visit(origin.url()));
        return check.problems.stream().findFirst();
    }

    private static URL urlOf(String file) {
        return ConfigOriginFactory.newFile(file).url();
    }

    private void visit(@Nullable URL url) {
        if (url == null || !visited.add(url.toString())) {
            return;
        }
        try {
            String text = read(url);
            ofText(url.toString(), text).ifPresent(problems::add);
            if (problems.isEmpty() && text.contains("include")) {
                ConfigFactory.parseURL(
                        url,
                        ConfigParseOptions.defaults().setClassLoader(loader).setIncluder(new Includer(this)));
            }
        } catch (ConfigException | IOException | URISyntaxException | IllegalArgumentException _) {
            // It cannot be read again, so only its values count.
        }
    }

    /** Reads neither from the network nor from a pipe. */
    private static String read(URL url) throws IOException, URISyntaxException {
        if (url.getProtocol().equals("file")
                ? !new File(url.toURI()).isFile()
                : !url.getProtocol().equals("jar")) {
            return "";
        }
        try (InputStream bytes = url.openStream()) {
            return new String(bytes.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    /** Visits each included file. One without settings is the origin of no value. */
    private record Includer(LineEndCheck check)
            implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {
        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            for (String candidate : List.of(name, name + ".conf")) {
                Optional.ofNullable(context.relativeTo(candidate))
                        .ifPresent(file -> check.visit(file.origin().url()));
            }
            return includeResources(context, name);
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File file) {
            check.visit(urlOf(file + ".conf"));
            return includeURL(context, urlOf(file.getPath()));
        }

        @Override
        public ConfigObject includeResources(ConfigIncludeContext context, String name) {
            check.loader
                    .resources(name.replaceFirst("^/", "") + (name.endsWith(".conf") ? "" : ".conf"))
                    .forEach(check::visit);
            return ConfigFactory.empty().root();
        }

        @Override
        public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
            check.visit(url);
            return ConfigFactory.empty().root();
        }
    }
}
