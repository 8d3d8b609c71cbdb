/**
 * Marker interfaces with which a journal or snapshot store reports that acknowledged data is corrupt or missing.
 * Uitto's plugins use them, and any other plugin may.
 */
@NullMarked
package org.uitto.damage;

import org.jspecify.annotations.NullMarked;
