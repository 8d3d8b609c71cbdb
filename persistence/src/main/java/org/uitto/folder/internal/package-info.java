/** The files that the journal and the snapshot store have in common. */
@NullMarked
package org.uitto.folder.internal;

import org.jspecify.annotations.NullMarked;
