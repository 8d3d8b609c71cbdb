package org.uitto.sql.internal;

import java.sql.SQLException;
import org.uitto.tools.sql.SqlDatabase;
import org.uitto.tools.sql.SqlFailure;

/** Opens DuckDB databases. Loaded as a service. */
public final class DuckDbProvider implements SqlDatabase.Provider {
    @Override
    public SqlDatabase open(SqlDatabase.Limits limits) {
        try {
            return new DuckDb(limits);
        } catch (LinkageError | SQLException e) {
            throw new SqlFailure(
                    "Cannot start DuckDB: " + (e.getCause() == null ? e : e.getCause())
                            + ". It unpacks a native library into java.io.tmpdir, which must allow executable files.",
                    e);
        }
    }
}
