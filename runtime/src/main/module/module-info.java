/**
 * Gives an application that requires this module all packages of the nested modules, which are automatic modules. Maven puts
 * a jar on the module path only if a descriptor requires it.
 */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"})
module org.uitto.runtime {
    requires transitive org.uitto.core;
    requires transitive org.uitto.raft;
    requires transitive org.uitto.replication;
    requires transitive org.uitto.node;
    requires transitive org.uitto.entities;

    // The automatic modules of Uitto and Pekko need these, and cannot declare that themselves.
    requires java.sql;
    requires jdk.unsupported;
    requires org.slf4j;
}
