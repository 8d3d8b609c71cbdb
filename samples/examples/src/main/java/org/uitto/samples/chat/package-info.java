/** Chat rooms as replicated actors, with a web page. */
@NullMarked
package org.uitto.samples.chat;

import org.jspecify.annotations.NullMarked;
