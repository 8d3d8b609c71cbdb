/** Authorization of backups, membership changes, upgrades and recovery by an operator's certificate. Not for applications. */
@NullMarked
package org.uitto.tls.internal;

import org.jspecify.annotations.NullMarked;
