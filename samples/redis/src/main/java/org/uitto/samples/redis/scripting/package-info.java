/**
 * Lua scripts: the {@code EVAL} and {@code SCRIPT} commands, and the sandbox in which the leader runs a script.
 *
 * <p>LuaJ provides the compiler and the basic values. Its instruction loop and its libraries are not used: they implement Lua 5.2,
 * format numbers as 32-bit floats, share the string metatable with the whole JVM, and cannot be limited in time or memory. A script
 * reaches only the functions that {@code Sandbox} registers.
 */
@NullMarked
package org.uitto.samples.redis.scripting;

import org.jspecify.annotations.NullMarked;
