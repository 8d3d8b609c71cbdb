/** Translates etcd's command-line flags and environment variables. */
@NullMarked
package org.uitto.samples.etcd.flags;

import org.jspecify.annotations.NullMarked;
