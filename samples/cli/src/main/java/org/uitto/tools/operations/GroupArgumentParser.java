package org.uitto.tools.operations;

import org.uitto.log.GroupId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a group name from the command line. */
final class GroupArgumentParser implements ITypeConverter<GroupId> {
    @Override
    public GroupId convert(String text) {
        try {
            return new GroupId(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
