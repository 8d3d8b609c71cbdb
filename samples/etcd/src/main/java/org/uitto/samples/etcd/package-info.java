/**
 * An etcd-compatible server. {@link org.uitto.samples.etcd.RevisionedStore} is the replicated actor with etcd's data
 * model; the other classes serve its API on each node.
 */
@NullMarked
package org.uitto.samples.etcd;

import org.jspecify.annotations.NullMarked;
