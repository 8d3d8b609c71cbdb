package org.uitto.laboratory.journalbench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Locale;

/** The command-line names of the write patterns. */
final class WritePatternNames extends ArrayList<String> {
    private static final long serialVersionUID = 1;

    WritePatternNames() {
        super(Arrays.stream(WritePattern.values())
                .map(shape -> shape.name().toLowerCase(Locale.ROOT))
                .toList());
    }
}
