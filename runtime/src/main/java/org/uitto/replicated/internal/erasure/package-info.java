/** The record of erased entities, which a replica derives from its log, and the filter that removes their events. */
@NullMarked
package org.uitto.replicated.internal.erasure;

import org.jspecify.annotations.NullMarked;
