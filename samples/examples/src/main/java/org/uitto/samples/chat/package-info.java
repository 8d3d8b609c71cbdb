/** Chat rooms as tables, which a web page follows by live queries. */
@NullMarked
package org.uitto.samples.chat;

import org.jspecify.annotations.NullMarked;
