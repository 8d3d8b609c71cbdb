/** The services that leases provide to the node. */
@NullMarked
package org.uitto.lease.internal;

import org.jspecify.annotations.NullMarked;
