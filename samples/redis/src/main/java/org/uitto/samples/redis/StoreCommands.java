package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What clients' nodes make of some commands for the store, to have their place among those about keys. */
final class StoreCommands {
    static final String PREFIX = "uitto.";
    static final String PUBLISH = "publish";
    static final String CONFIG_SET = "config|set";

    private static final Bytes PUBLISH_COUNTED = Bytes.of(PREFIX + PUBLISH);
    private static final Bytes SET = Bytes.of(PREFIX + "config");
    private static final Bytes ANSWER = Bytes.of(PREFIX + "answer");
    private static final Bytes GROUPS = Bytes.of(PREFIX + "groups");

    /** Removes keys that have expired. */
    static final List<Bytes> EXPIRE = List.of(Bytes.of(PREFIX + "expire"));

    /** A moment's work. */
    private static final int EXPIRED_AT_A_TIME = 10_000;

    private StoreCommands() {}

    static void addTo(CommandTable all) {
        all.add(PUBLISH, 3, "pubsub loading stale fast", 0, 0, 0, call -> publish(call, 0));
        all.add(PUBLISH_COUNTED.toString(), 4, "pubsub", 0, 0, 0, call -> publish(call, call.integer(3)));
        all.add(SET.toString(), -4, "admin", 0, 0, 0, ReplicatedConfig::set);
        all.add(EXPIRE.get(0).toString(), 1, "write", 0, 0, 0, call -> {
            call.keyspace().expired(call.nowMillis(), EXPIRED_AT_A_TIME).forEach(call::remove);
            return Reply.OK;
        });
        all.add(ANSWER.toString(), 2, "noscript", 0, 0, 0, call -> new Reply.Encoded(call.arg(1)));
        all.add(GROUPS.toString(), 2, "write", 0, 0, 0, StoreCommands::groups);
    }

    /** Answers over how many groups the keys are spread: over {@code wanted} from now on, if the store is new. */
    static List<Bytes> groups(int wanted) {
        return List.of(GROUPS, Bytes.of(wanted));
    }

    private static Reply groups(Call call) {
        Long stored = call.keyspace().settings().get(ReplicatedConfig.GROUPS);
        if (stored != null) {
            return Reply.of(stored);
        } else if (call.keyspace().changes() > 0) {
            return Reply.ONE; // It is older than this command.
        }
        call.set(ReplicatedConfig.GROUPS, call.integer(1));
        return Reply.of(call.integer(1));
    }

    private static Reply publish(Call call, long receivers) {
        call.publish(call.arg(1), call.arg(2));
        return Reply.of(receivers);
    }

    /** {@code PUBLISH}, which answers how many clients of the same node get the message. */
    static List<Bytes> publish(List<Bytes> arguments, long receivers) {
        return List.of(PUBLISH_COUNTED, arguments.get(1), arguments.get(2), Bytes.of(receivers));
    }

    /**
     * That part of a {@code CONFIG SET} which is about what all replicas must agree on, or the rest of it.
     *
     * @return null if there is none
     */
    static @Nullable List<Bytes> config(List<Bytes> arguments, boolean isAgreed) {
        if (arguments.size() % 2 != 0) {
            return null;
        }
        Set<String> names = new HashSet<>();
        List<Bytes> part = new ArrayList<>(List.of(isAgreed ? SET : arguments.get(0), arguments.get(1)));
        for (int i = 2; i < arguments.size(); i += 2) {
            String name = arguments.get(i).toString().toLowerCase(Locale.ROOT);
            if (!names.add(name)) {
                throw new RedisError(
                        "ERR CONFIG SET failed (possibly related to argument '" + name + "') - duplicate parameter");
            }
            if ((ReplicatedConfig.named(arguments.get(i)) != null) == isAgreed) {
                part.addAll(arguments.subList(i, i + 2));
            }
        }
        return part.size() == 2 ? null : part;
    }

    /** Something that the node has answered, for a transaction. */
    static List<Bytes> answer(Bytes reply) {
        return List.of(ANSWER, reply);
    }
}
