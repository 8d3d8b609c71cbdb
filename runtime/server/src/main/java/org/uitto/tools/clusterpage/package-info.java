/**
 * A live view of a cluster's groups that any application can mount: a route that serves the page and streams this
 * node's activity to each browser. The page collects data from all nodes that it can reach.
 */
@NullMarked
package org.uitto.tools.clusterpage;

import org.jspecify.annotations.NullMarked;
