package org.uitto.samples.redis.commands;

import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;
import org.uitto.samples.redis.types.ConsumerGroup;
import org.uitto.samples.redis.types.Stream;
import org.uitto.samples.redis.types.StreamId;

/** The {@code XGROUP} subcommands, which manage consumer groups. */
final class ConsumerGroupCommands {
    private ConsumerGroupCommands() {}

    static void addTo(CommandTable all) {
        all.addContainer("xgroup", "write denyoom", 2);
        all.addSubcommand("xgroup", "create", -5, ConsumerGroupCommands::create);
        all.addSubcommand("xgroup", "setid", -5, ConsumerGroupCommands::setId);
        all.addSubcommand("xgroup", "destroy", 4, ConsumerGroupCommands::destroy);
        all.addSubcommand("xgroup", "createconsumer", 5, ConsumerGroupCommands::createConsumer);
        all.addSubcommand("xgroup", "delconsumer", 5, ConsumerGroupCommands::deleteConsumer);
    }

    /** The options after the id. */
    private record Options(boolean isMakingStream, long entriesRead) {
        static Options of(CommandInvocation call, boolean isCreating) {
            boolean isMakingStream = false;
            long entriesRead = ConsumerGroup.UNKNOWN;
            for (int i = 5; i < call.count(); i++) {
                if (isCreating && call.is(i, "MKSTREAM")) {
                    isMakingStream = true;
                } else if (call.is(i, "ENTRIESREAD") && i + 1 < call.count()) {
                    entriesRead = call.integer(++i);
                    if (entriesRead < ConsumerGroup.UNKNOWN) {
                        throw new RedisError("ERR value for ENTRIESREAD must be positive or -1");
                    }
                } else {
                    throw RedisError.subcommandSyntax(call.arg(0), call.arg(1));
                }
            }
            return new Options(isMakingStream, entriesRead);
        }
    }

    private static Stream existing(@Nullable Stream stream) {
        if (stream == null) {
            throw new RedisError(
                    "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use"
                            + " the MKSTREAM option to create an empty stream automatically.");
        }
        return stream;
    }

    private static Stream stream(CommandInvocation call) {
        return existing(call.get(call.arg(2), Stream.class));
    }

    private static ConsumerGroup group(CommandInvocation call, Stream stream) {
        ConsumerGroup group = stream.groups().get(call.arg(3));
        if (group == null) {
            throw noGroup(call);
        }
        return group;
    }

    /** Returns Redis' error for commands whose third argument is the key and whose fourth is the group. */
    static RedisError noGroup(CommandInvocation call) {
        return new RedisError(
                "NOGROUP No such consumer group '" + call.arg(3) + "' for key name '" + call.arg(2) + "'");
    }

    private static Reply create(CommandInvocation call) {
        Options options = Options.of(call, true);
        Stream found = call.get(call.arg(2), Stream.class);
        Stream stream = found == null && options.isMakingStream ? Stream.EMPTY : existing(found);
        StreamId id = call.is(4, "$") ? stream.last() : StreamId.exactly(call.arg(4));
        if (stream.groups().contains(call.arg(3))) {
            throw new RedisError("BUSYGROUP Consumer Group name already exists");
        }
        call.put(call.arg(2), stream.with(call.arg(3), ConsumerGroup.from(id, options.entriesRead)));
        return Reply.OK;
    }

    private static Reply setId(CommandInvocation call) {
        Options options = Options.of(call, false);
        Stream stream = stream(call);
        ConsumerGroup group = group(call, stream);
        StreamId id = call.is(4, "$") ? stream.last() : StreamId.of(call.arg(4), 0);
        call.put(call.arg(2), stream.with(call.arg(3), group.at(id, options.entriesRead)));
        return Reply.OK;
    }

    private static Reply destroy(CommandInvocation call) {
        Stream stream = stream(call);
        if (!stream.groups().contains(call.arg(3))) {
            return Reply.ZERO;
        }
        call.put(call.arg(2), stream.withoutGroup(call.arg(3)));
        return Reply.ONE;
    }

    private static Reply createConsumer(CommandInvocation call) {
        Stream stream = stream(call);
        ConsumerGroup group = group(call, stream);
        if (group.consumers().contains(call.arg(4))) {
            return Reply.ZERO;
        }
        call.put(call.arg(2), stream.with(call.arg(3), group.seen(call.arg(4), call.nowMillis())));
        return Reply.ONE;
    }

    private static Reply deleteConsumer(CommandInvocation call) {
        Stream stream = stream(call);
        ConsumerGroup group = group(call, stream);
        if (group.consumers().contains(call.arg(4))) {
            call.put(call.arg(2), stream.with(call.arg(3), group.without(call.arg(4))));
        }
        return Reply.of(group.pendingOf(call.arg(4)).size());
    }
}
