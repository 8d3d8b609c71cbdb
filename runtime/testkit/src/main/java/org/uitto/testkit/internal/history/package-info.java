/** The histories of clients, and their linearizability check. */
@NullMarked
package org.uitto.testkit.internal.history;

import org.jspecify.annotations.NullMarked;
