package org.uitto.internal.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The list of API types in {@code runtime/api.txt}.
 *
 * @param types the qualified names of the top-level types
 */
public record ApiList(List<String> types) {
    /** Reads the list, from a module directly below the top of the checkout. */
    public static ApiList read() throws IOException {
        return new ApiList(Files.readAllLines(Path.of("../runtime/api.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList());
    }

    /** Returns whether the type with this binary name is listed, or is nested in a listed type. */
    public boolean covers(String name) {
        int nested = name.indexOf('$');
        return types.contains(nested < 0 ? name : name.substring(0, nested));
    }
}
