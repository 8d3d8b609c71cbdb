/** The SQL engine of the operator's commands, on DuckDB. */
@NullMarked
package org.uitto.sql.internal;

import org.jspecify.annotations.NullMarked;
