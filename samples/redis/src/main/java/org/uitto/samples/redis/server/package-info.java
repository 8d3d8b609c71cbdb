/** TODO */
@NullMarked
package org.uitto.samples.redis.server;

import org.jspecify.annotations.NullMarked;
