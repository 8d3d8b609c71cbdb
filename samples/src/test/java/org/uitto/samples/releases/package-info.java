/** Tests with several releases of one application. */
@NullMarked
package org.uitto.samples.releases;

import org.jspecify.annotations.NullMarked;
