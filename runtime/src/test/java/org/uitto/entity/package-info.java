/** Tests of entities: the host alone, simulated and loopback clusters, and serialization. */
@NullMarked
package org.uitto.entity;

import org.jspecify.annotations.NullMarked;
