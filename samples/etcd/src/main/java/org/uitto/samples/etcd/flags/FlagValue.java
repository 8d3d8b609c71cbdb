package org.uitto.samples.etcd.flags;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.uitto.node.Contact;
import org.uitto.tools.commandline.SettingsRefused;

/**
 * The value of one of etcd's flags. Its accessors throw {@link SettingsRefused} if it has the wrong form.
 *
 * @param source the flag or the environment variable, as the operator wrote it
 */
record FlagValue(String source, String text) {
    private static final Pattern DURATION_PART = Pattern.compile("(\\d{1,9}(?:\\.\\d+)?)(ms|s|m|h)");

    SettingsRefused refusal(String reason) {
        return new SettingsRefused(source + " " + reason);
    }

    /** Accepts Go's spellings. */
    boolean isTrue() {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "1" -> true;
            case "false", "f", "0" -> false;
            default -> throw refusal("must be true or false, not \"" + text + "\".");
        };
    }

    long number() {
        if (!text.matches("\\d{1,18}")) {
            throw refusal("must be a whole number, not \"" + text + "\".");
        }
        return Long.parseLong(text);
    }

    /** Parses a duration of Go, such as {@code 1m30s}. */
    long millis() {
        if (text.isEmpty() || !DURATION_PART.matcher(text).replaceAll("").isEmpty()) {
            throw refusal("must be a duration such as 5s, not \"" + text + "\".");
        }
        Map<String, Integer> units = Map.of("ms", 1, "s", 1_000, "m", 60_000, "h", 3_600_000);
        return DURATION_PART
                .matcher(text)
                .results()
                .mapToLong(part -> Math.round(Double.parseDouble(part.group(1)) * units.getOrDefault(part.group(2), 1)))
                .sum();
    }

    /** Parses a list of URLs, each with a host and a port. */
    List<Contact> addresses() {
        return Stream.of(text.split(",", -1))
                .map(url -> Optional.of(url.strip())
                        .filter(each -> each.matches("https?://[^/]*/?"))
                        .flatMap(each -> Contact.parse(each.replaceFirst("https?://([^/]*)/?", "$1")))
                        .orElseThrow(() ->
                                refusal("must be a list of URLs such as http://127.0.0.1:2379, not \"" + text + "\".")))
                .distinct()
                .toList();
    }

    /** Requires all URLs in the list to match the node's use of TLS. */
    void checkScheme(boolean usesTls) {
        if (text.contains(usesTls ? "http://" : "https://")) {
            throw refusal(
                    usesTls
                            ? "has an http URL, but with a certificate all client addresses use TLS. Use https."
                            : "has an https URL, but no certificate is configured. Set --cert-file and --key-file.");
        }
    }
}
