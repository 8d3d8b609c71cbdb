/** Protocol traces, and their check against a specification of Raft. */
@NullMarked
package org.uitto.testkit.internal.trace;

import org.jspecify.annotations.NullMarked;
