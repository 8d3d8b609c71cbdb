/** TODO */
@NullMarked
package org.uitto.samples.redis.types;

import org.jspecify.annotations.NullMarked;
