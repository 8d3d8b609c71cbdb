package org.uitto.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The parameters of a request. An empty value counts as absent, because forms send their empty fields. */
public record QueryString(String encoded) {
    /** Returns the values of a parameter, in order. */
    public List<String> all(String name) {
        return Stream.of(encoded.split("&"))
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), UTF_8))
                .filter(value -> !value.isEmpty())
                .toList();
    }

    /** Returns the first value of a parameter. */
    public Optional<String> optional(String name) {
        return all(name).stream().findFirst();
    }

    /** Returns the first value of a parameter, or throws an {@link IllegalArgumentException}. */
    public String required(String name) {
        return optional(name)
                .orElseThrow(() -> new IllegalArgumentException("The URL lacks the parameter \"" + name + "\"."));
    }
}
