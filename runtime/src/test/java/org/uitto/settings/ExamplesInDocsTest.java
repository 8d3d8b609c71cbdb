package org.uitto.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Settings that are copied from the docs cause no warning or error. */
class ExamplesInDocsTest {
    private static final Pattern EXAMPLE = Pattern.compile("```hocon\n(.*?)```", Pattern.DOTALL);
    private static final Config DEFAULTS = ConfigFactory.defaultReference();

    /** The environment variables that the pages use. */
    private static final Config ENVIRONMENT = ConfigFactory.parseString("NODE = a, POD_NAME = wallet-0, PORT = 7351");

    static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../docs"));
                Stream<Path> redis = Files.list(Path.of("../samples/redis"));
                Stream<Path> etcd = Files.list(Path.of("../samples/etcd"))) {
            return Stream.of(Stream.of(Path.of("../README.md")), files, redis, etcd)
                    .flatMap(pages -> pages)
                    .filter(file ->
                            file.toString().endsWith(".md") && !examples(file).isEmpty())
                    .sorted()
                    .toList();
        }
    }

    private static List<String> examples(Path page) {
        try {
            return EXAMPLE.matcher(Files.readString(page))
                    .results()
                    .map(found -> found.group(1))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void documentedSettingsPassTheReview(Path page) {
        for (String example : examples(page)) {
            Config settings = ConfigFactory.parseString(
                            inItsBlock(example).replace("(\"tls.conf\")", "(file(\"../config/tls.conf\"))"))
                    .withFallback(ENVIRONMENT)
                    .withFallback(DEFAULTS)
                    .resolve();
            assertEquals(List.of(), SettingsReview.of(settings, DEFAULTS), example);
        }
    }

    /** Wraps an example that the page shows without its enclosing block. */
    private static String inItsBlock(String example) {
        if (example.startsWith("members")) {
            return "uitto { " + example + "\n}";
        }
        return example.startsWith("registrations") ? "uitto.kryo { " + example + "\n}" : example;
    }
}
