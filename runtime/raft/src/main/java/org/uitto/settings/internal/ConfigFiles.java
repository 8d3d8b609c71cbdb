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
import java.io.CharConversionException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.jspecify.annotations.Nullable;
import org.uitto.text.internal.Utf8Text;

/**
 * Reads configuration files and their includes strictly. HOCON's parser replaces invalid bytes with U+FFFD, and does not end a comment at a
 * lone carriage return, so either would silently change settings.
 */
public final class ConfigFiles {
    private static final Pattern LONE_CARRIAGE_RETURN = Pattern.compile("\\S[ \\t]*+\\r[\\r \\t]*+\\S");

    private ConfigFiles() {}

    /**
     * Parses {@code file}, whose includes are relative to it.
     *
     * @throws ConfigurationException if a file is not UTF-8, or has lone carriage returns
     * @throws ConfigException if a file cannot be read or parsed
     */
    public static Config parse(File file) {
        new StrictReader(ConfigFiles.class.getClassLoader(), new HashSet<>()).read(urlOf(file.getPath()));
        Config parsed = ConfigFactory.parseFile(
                file.getAbsoluteFile(), ConfigParseOptions.defaults().setAllowMissing(false));
        // The parser of properties takes a byte order mark for a part of the first key.
        for (String key : parsed.root().keySet()) {
            if (key.startsWith(Utf8Text.BYTE_ORDER_MARK)) {
                ConfigObject root = parsed.root();
                parsed = root.withoutKey(key)
                        .toConfig()
                        .withFallback(Objects.requireNonNull(root.get(key)).atKey(key.substring(1)));
            }
        }
        return parsed;
    }

    /**
     * Checks the files that {@code ConfigFactory.load} reads, those that the settings of {@code config} come from, and their includes.
     *
     * @throws ConfigurationException if a file is not UTF-8, or has lone carriage returns
     */
    public static void check(Config config, ClassLoader loader) {
        StrictReader reader = new StrictReader(loader, new HashSet<>());
        String file = System.getProperty("config.file");
        if (file != null) {
            reader.read(urlOf(file));
        } else if (System.getProperty("config.url") == null) {
            reader.readResources(System.getProperty("config.resource", "application.conf"));
        }
        config.entrySet().stream()
                .map(setting -> setting.getValue().origin())
                .filter(origin -> !"reference.conf".equals(origin.resource()))
                .forEach(origin -> reader.read(origin.url()));
    }

    private static URL urlOf(String file) {
        return ConfigOriginFactory.newFile(file).url();
    }

    /** Follows the includes itself, because a file whose settings are all hidden is the origin of no value. */
    private record StrictReader(ClassLoader loader, Set<String> visited)
            implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderClasspath, ConfigIncluderURL {
        private static final ConfigObject NOTHING = ConfigFactory.empty().root();

        /** Reads neither from the network nor from a pipe. */
        void read(@Nullable URL url) {
            if (url == null || !visited.add(url.toString())) {
                return;
            }
            try {
                if (url.getProtocol().equals("jar")) {
                    read(url, url.toString());
                } else if (url.getProtocol().equals("file") && new File(url.toURI()).isFile()) {
                    read(url, new File(url.toURI()).getPath());
                }
            } catch (CharConversionException e) {
                throw new ConfigurationException(
                        e.getMessage()
                                + " If a node has run with a folder named on that line, rename the folder to match: its name has U+FFFD for each invalid byte.");
            } catch (ConfigException | IOException | URISyntaxException | IllegalArgumentException _) {
                // The parser reports it, or has read the file before it changed.
            }
        }

        private void read(URL url, String name) throws IOException {
            String text;
            try (InputStream bytes = url.openStream()) {
                text = Utf8Text.decode(name, bytes.readAllBytes());
            }
            if (!name.matches(".*\\.(properties|json)")
                    && LONE_CARRIAGE_RETURN.matcher(text).find()) {
                throw new ConfigurationException(
                        name
                                + ": it has lines that end with a carriage return (CR) alone, which HOCON reads as one line. Save it with LF or CRLF line ends.");
            } else if (text.contains("include")) {
                ConfigFactory.parseURL(
                        url,
                        ConfigParseOptions.defaults().setClassLoader(loader).setIncluder(this));
            }
        }

        void readResources(String name) {
            namesFor(name.replaceFirst("^/", "")).flatMap(loader::resources).forEach(this::read);
        }

        /** An include without an extension reads all three formats. */
        private static Stream<String> namesFor(String included) {
            return included.matches(".*\\.(conf|json|properties)")
                    ? Stream.of(included)
                    : Stream.of(".conf", ".json", ".properties").map(included::concat);
        }

        @Override
        public ConfigIncluder withFallback(ConfigIncluder fallback) {
            return this;
        }

        @Override
        public ConfigObject include(ConfigIncludeContext context, String name) {
            namesFor(name)
                    .flatMap(each -> Stream.ofNullable(context.relativeTo(each)))
                    .forEach(file -> read(file.origin().url()));
            return includeResources(context, name);
        }

        @Override
        public ConfigObject includeFile(ConfigIncludeContext context, File file) {
            namesFor(file.getPath()).forEach(each -> read(urlOf(each)));
            return NOTHING;
        }

        @Override
        public ConfigObject includeResources(ConfigIncludeContext context, String name) {
            readResources(name);
            return NOTHING;
        }

        @Override
        public ConfigObject includeURL(ConfigIncludeContext context, URL url) {
            read(url);
            return NOTHING;
        }
    }
}
