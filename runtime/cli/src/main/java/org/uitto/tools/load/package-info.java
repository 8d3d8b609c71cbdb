/** The import of files into types of records: reading, checking and writing their rows. */
@NullMarked
package org.uitto.tools.load;

import org.jspecify.annotations.NullMarked;
