/** The simulation of backups, restores, recoveries and rebuilt clusters. */
@NullMarked
package org.uitto.testkit.internal.operator;

import org.jspecify.annotations.NullMarked;
