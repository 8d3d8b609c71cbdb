/** The Java API of the read journal and the durable state store of the embedded journal. */
@NullMarked
package org.uitto.journal.query.javadsl;

import org.jspecify.annotations.NullMarked;
