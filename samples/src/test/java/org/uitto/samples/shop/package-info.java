/** Tests and the benchmark of the shop on three processes. */
@NullMarked
package org.uitto.samples.shop;

import org.jspecify.annotations.NullMarked;
