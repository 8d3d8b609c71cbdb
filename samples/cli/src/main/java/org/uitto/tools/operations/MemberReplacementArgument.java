package org.uitto.tools.operations;

import org.uitto.log.NodeId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A member and the node that replaces it, written {@code old=new=host:port}. */
record MemberReplacementArgument(NodeId leaving, NewMemberArgument newMember) {
    static final class Converter implements ITypeConverter<MemberReplacementArgument> {
        @Override
        public MemberReplacementArgument convert(String text) {
            int at = text.indexOf('=');
            if (at < 0) {
                throw new TypeConversionException(
                        "\"" + text + "\" is not a replacement. Write OLD=NEW=HOST:PORT, such as a=d=10.0.0.4:7351.");
            }
            return new MemberReplacementArgument(
                    new NodeArgumentParser().convert(text.substring(0, at)),
                    new NewMemberArgument.Converter().convert(text.substring(at + 1)));
        }
    }
}
