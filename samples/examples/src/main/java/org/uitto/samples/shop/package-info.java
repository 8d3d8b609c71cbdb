/** A CQRS application that was ported from Pekko: shopping carts, and a projection that counts the items in them. */
@NullMarked
package org.uitto.samples.shop;

import org.jspecify.annotations.NullMarked;
