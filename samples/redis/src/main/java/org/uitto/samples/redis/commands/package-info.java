/** TODO */
@NullMarked
package org.uitto.samples.redis.commands;

import org.jspecify.annotations.NullMarked;
