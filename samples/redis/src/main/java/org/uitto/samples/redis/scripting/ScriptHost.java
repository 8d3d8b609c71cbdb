package org.uitto.samples.redis.scripting;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.commands.Command;
import org.uitto.samples.redis.commands.CommandTable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.Reply;

/** The view that the scripts of one group have of their node. Called on the replica's thread. */
public interface ScriptHost {
    /** Returns all commands of the server, including those that do not run on the keyspace. */
    CommandTable commands();

    ScriptLimits limits();

    RunningScripts running();

    /** Returns the reply to {@code TIME}. */
    Reply time();

    /** Returns whether clients see a Redis Cluster. */
    boolean isCluster();

    /** Returns whether all keys of a command belong to this group. */
    boolean ownsKeys(Command command, List<Bytes> arguments);

    /** Returns the source of a script that another group has cached; null if there is none. */
    @Nullable
    Bytes sourceInOtherGroups(Bytes digest);
}
