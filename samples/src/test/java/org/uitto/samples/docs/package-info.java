/** Tests that check the documentation against the product. */
@NullMarked
package org.uitto.samples.docs;

import org.jspecify.annotations.NullMarked;
