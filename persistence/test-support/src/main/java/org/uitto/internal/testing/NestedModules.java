package org.uitto.internal.testing;

import java.util.List;
import java.util.stream.Stream;

/** The modules that {@code uitto-runtime} consists of, and the test kit, for tests that read the files of the checkout. */
public final class NestedModules {
    /** Their folders below the top of the checkout, from the lowest module up. */
    public static final List<String> FOLDERS = List.of(
            "runtime/core",
            "runtime/raft",
            "runtime/replication",
            "runtime/node",
            "runtime/entities",
            "runtime/testkit");

    private NestedModules() {}

    /** Returns their folders, followed by {@code others}. */
    public static List<String> and(String... others) {
        return Stream.concat(FOLDERS.stream(), Stream.of(others)).toList();
    }
}
