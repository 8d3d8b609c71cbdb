package org.uitto.tools.commandline;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The {@code --json} option, which switches a command's output from text to JSON lines. Errors are always text. */
public final class OutputFormat {
    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    /** Called by picocli. */
    public OutputFormat() {}

    /** Returns an empty JSON object. Its {@code toString} is one line, with the fields in insertion order. */
    public static ObjectNode jsonObject() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Returns a JSON array with the {@code toString} of each value. */
    public static ArrayNode jsonStrings(Collection<?> values) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        values.forEach(value -> array.add(value.toString()));
        return array;
    }

    /** Returns whether the output is JSON. */
    public boolean isJson() {
        return json;
    }

    /** Prints {@code text}, unless the output is JSON. */
    public void printText(PrintWriter out, String text) {
        if (!json) {
            out.println(text);
        }
    }

    /** Prints {@code line} if the output is JSON. */
    public void printJson(PrintWriter out, Supplier<ObjectNode> line) {
        if (json) {
            out.println(line.get());
        }
    }
}
