package org.uitto.laboratory.cluster;

import java.util.Set;

/**
 * The former location of {@link org.uitto.tools.server.LoopbackPorts}.
 *
 * @deprecated use {@link org.uitto.tools.server.LoopbackPorts}
 */
@Deprecated
@SuppressWarnings("InlineMeSuggester") // Error Prone's annotations are not a dependency.
public final class LoopbackPorts {
    private LoopbackPorts() {}

    /** Returns a free port. */
    public static int one() {
        return org.uitto.tools.server.LoopbackPorts.one();
    }

    /** Returns {@code count} free ports. */
    public static Set<Integer> free(int count) {
        return org.uitto.tools.server.LoopbackPorts.free(count);
    }
}
