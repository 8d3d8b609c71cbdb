/** TODO */
@NullMarked
package org.uitto.samples.redis.protocol;

import org.jspecify.annotations.NullMarked;
