/** TODO */
@NullMarked
package org.uitto.samples.redis.replica;

import org.jspecify.annotations.NullMarked;
