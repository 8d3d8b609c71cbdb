/** Bank accounts as entities, with transfers between them. Quoted in docs/guide/entities.md. */
@NullMarked
package org.uitto.samples.accounts;

import org.jspecify.annotations.NullMarked;
