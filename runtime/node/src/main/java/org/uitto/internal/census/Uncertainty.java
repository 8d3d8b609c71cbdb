package org.uitto.internal.census;

/** The reason why the presence of a group on a node is {@linkplain Presence#UNKNOWN unknown}. */
public enum Uncertainty {
    NODE_UNRESPONSIVE("does not respond"),
    REPLICA_UNRESPONSIVE("has a replica that does not respond"),
    NODE_STARTING("is still starting"),
    JOURNAL_UNRESPONSIVE("has not read its journal in time"),
    JOURNAL_CANNOT_LIST("cannot list all groups in its journal"),
    NOT_ASKED("was not asked");

    private final String predicate;

    Uncertainty(String predicate) {
        this.predicate = predicate;
    }

    /** Returns a sentence for an operator, without the final period. */
    public String describe(String address) {
        return "The node at " + address + " " + predicate;
    }
}
