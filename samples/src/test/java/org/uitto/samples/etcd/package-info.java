/** Tests of the etcd service: its store on simulated clusters, and its behavior with real clients. */
@NullMarked
package org.uitto.samples.etcd;

import org.jspecify.annotations.NullMarked;
