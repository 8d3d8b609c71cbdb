/** etcd's metrics in the Prometheus text format. They need no metrics library, which is optional for an embedded server. */
@NullMarked
package org.uitto.samples.etcd.metrics;

import org.jspecify.annotations.NullMarked;
