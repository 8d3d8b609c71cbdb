package org.uitto.tools.sql;

/** The failure of a query, or of the copy that it needs. Its message is for the operator, and may have several lines. */
public final class SqlFailure extends RuntimeException {
    public SqlFailure(String message) {
        super(message);
    }

    public SqlFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
