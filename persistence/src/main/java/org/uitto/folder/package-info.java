/** Exclusive locking of a folder on a local disk, for at most the lifetime of a process. Plain Java. */
@NullMarked
package org.uitto.folder;

import org.jspecify.annotations.NullMarked;
