package org.uitto.samples.etcd.database;

/** Thrown for a file that cannot be imported. */
public final class InvalidSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** @param reason a clause about the file, such as "it is not an etcd database" */
    public InvalidSnapshotException(String reason) {
        super(reason);
    }
}
