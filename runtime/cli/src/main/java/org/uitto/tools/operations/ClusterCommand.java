package org.uitto.tools.operations;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.uitto.tools.commandline.OutputFormat;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that contacts a running cluster, and prints text or JSON. */
abstract class ClusterCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Mixin
    OutputFormat format = new OutputFormat();

    final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    final void printText(String text) {
        format.printText(out(), text);
    }

    final void printJson(Supplier<ObjectNode> line) {
        format.printJson(out(), line);
    }

    final void printError(String text) {
        spec.commandLine().getErr().println(text);
    }
}
