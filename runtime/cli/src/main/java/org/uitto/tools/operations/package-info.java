/**
 * The operator's commands for a running cluster: status, leadership transfer, membership, balancing, snapshots, backup,
 * recovery and upgrade.
 */
@NullMarked
package org.uitto.tools.operations;

import org.jspecify.annotations.NullMarked;
