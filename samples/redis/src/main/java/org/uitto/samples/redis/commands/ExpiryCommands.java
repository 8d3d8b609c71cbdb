package org.uitto.samples.redis.commands;

import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.Keyspace;

/** The commands that set and query key expiry. */
final class ExpiryCommands {
    private static final int NO_KEY = -2;
    private static final int NO_EXPIRY = -1;

    private ExpiryCommands() {}

    static void addTo(CommandTable all) {
        all.add("expire", -3, "write fast", call -> expire(call, true, false));
        all.add("pexpire", -3, "write fast", call -> expire(call, false, false));
        all.add("expireat", -3, "write fast", call -> expire(call, true, true));
        all.add("pexpireat", -3, "write fast", call -> expire(call, false, true));
        all.add("ttl", 2, "readonly fast", call -> time(call, call.nowMillis(), 1000));
        all.add("pttl", 2, "readonly fast", call -> time(call, call.nowMillis(), 1));
        all.add("expiretime", 2, "readonly fast", call -> time(call, 0, 1000));
        all.add("pexpiretime", 2, "readonly fast", call -> time(call, 0, 1));
        all.add("persist", 2, "write fast", call -> {
            Keyspace.Entry entry = call.entry(call.arg(1));
            if (entry == null || entry.expiresAtMillis() == Keyspace.NEVER) {
                return Reply.ZERO;
            }
            call.put(call.arg(1), entry.value(), Keyspace.NEVER);
            return Reply.ONE;
        });
    }

    private static Reply time(CommandInvocation call, long sinceMillis, int unit) {
        Keyspace.Entry entry = call.entry(call.arg(1));
        if (entry == null || entry.expiresAtMillis() == Keyspace.NEVER) {
            return Reply.of(entry == null ? NO_KEY : NO_EXPIRY);
        }
        return Reply.of((entry.expiresAtMillis() - sinceMillis + unit / 2) / unit);
    }

    private static Reply expire(CommandInvocation call, boolean isInSeconds, boolean isAbsolute) {
        long number = call.integer(2);
        Conditions conditions = Conditions.of(call);
        long expiresAt = Expiry.of(call, number, isInSeconds, isAbsolute, false);
        Keyspace.Entry entry = call.entry(call.arg(1));
        if (entry == null || !conditions.allow(entry.expiresAtMillis(), expiresAt)) {
            return Reply.ZERO;
        }
        call.put(call.arg(1), entry.value(), expiresAt);
        return Reply.ONE;
    }

    private record Conditions(boolean onlyFirst, boolean onlyAgain, boolean onlyLater, boolean onlyEarlier) {
        static Conditions of(CommandInvocation call) {
            boolean[] wanted = new boolean[4];
            for (int i = 3; i < call.count(); i++) {
                int which =
                        call.is(i, "NX") ? 0 : call.is(i, "XX") ? 1 : call.is(i, "GT") ? 2 : call.is(i, "LT") ? 3 : 4;
                if (which == 4) {
                    throw new RedisError("ERR Unsupported option " + call.arg(i));
                }
                wanted[which] = true;
            }
            if (wanted[0] && (wanted[1] || wanted[2] || wanted[3])) {
                throw new RedisError("ERR NX and XX, GT or LT options at the same time are not compatible");
            } else if (wanted[2] && wanted[3]) {
                throw new RedisError("ERR GT and LT options at the same time are not compatible");
            }
            return new Conditions(wanted[0], wanted[1], wanted[2], wanted[3]);
        }

        boolean allow(long before, long after) {
            boolean hadExpiry = before != Keyspace.NEVER;
            return !((onlyFirst && hadExpiry)
                    || (onlyAgain && !hadExpiry)
                    || (onlyLater && after <= before)
                    || (onlyEarlier && after >= before));
        }
    }
}
