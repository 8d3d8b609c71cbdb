/** Accounts as entities, and money that moves between them; docs/guide/entities.md shows parts of it. */
@NullMarked
package org.uitto.samples.accounts;

import org.jspecify.annotations.NullMarked;
