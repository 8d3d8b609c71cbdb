package org.uitto.tools.web;

import java.util.List;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * The former name of {@link SameOriginFilter}.
 *
 * @deprecated use {@link SameOriginFilter}
 */
@Deprecated
public final class Guard {
    private final SameOriginFilter filter;

    /** See {@link SameOriginFilter#SameOriginFilter}. */
    public Guard(WebAddress own, List<WebAddress> pages) {
        this.filter = new SameOriginFilter(own, pages);
    }

    /** See {@link SameOriginFilter#around}. */
    public Route around(Route route) {
        return filter.around(route);
    }
}
