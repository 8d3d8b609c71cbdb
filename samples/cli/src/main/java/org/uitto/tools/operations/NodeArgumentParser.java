package org.uitto.tools.operations;

import org.uitto.log.NodeId;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a node id from the command line. */
final class NodeArgumentParser implements ITypeConverter<NodeId> {
    @Override
    public NodeId convert(String text) {
        try {
            return new NodeId(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
