/** Writes, parses and compares the JSON of states and events for operators, without a JSON library. */
@NullMarked
package org.uitto.entity.internal.json;

import org.jspecify.annotations.NullMarked;
