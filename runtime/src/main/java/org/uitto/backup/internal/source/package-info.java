/** TODO */
@NullMarked
package org.uitto.backup.internal.source;

import org.jspecify.annotations.NullMarked;
