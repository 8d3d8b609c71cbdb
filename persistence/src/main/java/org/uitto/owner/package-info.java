/**
 * Records the owner of a folder, so that a plugin does not run on another node's data. The file {@code identity} names
 * the owner according to the settings as they were loaded; if code has overridden these, the file {@code owner} takes
 * precedence.
 */
@NullMarked
package org.uitto.owner;

import org.jspecify.annotations.NullMarked;
