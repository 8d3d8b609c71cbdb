package org.uitto.tools.operations;

import java.util.regex.Pattern;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A node to add to a group, written {@code node=host:port}. */
record NewMemberArgument(NodeId node, Member member) {
    private static final Pattern ADDRESS = Pattern.compile("\\S+:[0-9]{1,5}");

    static final class Converter implements ITypeConverter<NewMemberArgument> {
        @Override
        public NewMemberArgument convert(String text) {
            int at = text.indexOf('=');
            if (at < 0 || !ADDRESS.matcher(text.substring(at + 1)).matches()) {
                throw new TypeConversionException("\"" + text
                        + "\" is not a node with an address. Write NODE=HOST:PORT, such as d=10.0.0.4:7351.");
            }
            return new NewMemberArgument(
                    new NodeArgumentParser().convert(text.substring(0, at)), Member.at(text.substring(at + 1)));
        }
    }
}
