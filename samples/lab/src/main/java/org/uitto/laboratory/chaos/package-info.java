/**
 * The {@code chaos} command: injects faults into real node processes, checks the clients' histories, and writes a
 * report.
 */
@NullMarked
package org.uitto.laboratory.chaos;

import org.jspecify.annotations.NullMarked;
