/** Tests of the read journal and the durable state store. */
@NullMarked
package org.uitto.journal.query;

import org.jspecify.annotations.NullMarked;
