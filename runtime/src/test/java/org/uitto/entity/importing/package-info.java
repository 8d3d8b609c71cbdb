/** Tests of importing entities through Pekko Persistence Query. */
@NullMarked
package org.uitto.entity.importing;

import org.jspecify.annotations.NullMarked;
