package org.uitto.tools.operations;

import java.util.function.Function;
import java.util.regex.Pattern;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import picocli.CommandLine;
import picocli.CommandLine.TypeConversionException;

/** Parses the groups, nodes and members on the command line. */
public final class ArgumentTypes {
    private static final Pattern ADDRESS = Pattern.compile("\\S+:[0-9]{1,5}");

    /** A node with its address, written {@code NODE=HOST:PORT}. */
    record NewMember(NodeId node, Member member) {}

    /** A member and the node that replaces it, written {@code OLD=NEW=HOST:PORT}. */
    record Replacement(NodeId leaving, NewMember newMember) {}

    private ArgumentTypes() {}

    /** Registers the types with {@code parser} and its subcommands, and returns it. */
    public static CommandLine addTo(CommandLine parser) {
        return parser.registerConverter(GroupId.class, ArgumentTypes::group)
                .registerConverter(NodeId.class, text -> name(text, NodeId::new))
                .registerConverter(NewMember.class, ArgumentTypes::newMember)
                .registerConverter(Replacement.class, ArgumentTypes::replacement);
    }

    static GroupId group(String text) {
        return name(text, GroupId::new);
    }

    private static <T> T name(String text, Function<String, T> constructor) {
        try {
            return constructor.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    private static NewMember newMember(String text) {
        int at = text.indexOf('=');
        if (at < 0 || !ADDRESS.matcher(text.substring(at + 1)).matches()) {
            throw new TypeConversionException(
                    "\"" + text + "\" is not a node with an address. Write NODE=HOST:PORT, such as d=10.0.0.4:7351.");
        }
        return new NewMember(name(text.substring(0, at), NodeId::new), Member.at(text.substring(at + 1)));
    }

    private static Replacement replacement(String text) {
        int at = text.indexOf('=');
        if (at < 0) {
            throw new TypeConversionException(
                    "\"" + text + "\" is not a replacement. Write OLD=NEW=HOST:PORT, such as a=d=10.0.0.4:7351.");
        }
        return new Replacement(name(text.substring(0, at), NodeId::new), newMember(text.substring(at + 1)));
    }
}
