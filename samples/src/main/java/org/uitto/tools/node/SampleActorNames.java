package org.uitto.tools.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Locale;
import org.uitto.laboratory.cluster.SampleActor;

/** The names of the actors that a node can run, as given on the command line. */
final class SampleActorNames extends ArrayList<String> {
    private static final long serialVersionUID = 1;

    SampleActorNames() {
        super(Arrays.stream(SampleActor.values())
                .map(actor -> actor.name().toLowerCase(Locale.ROOT))
                .toList());
    }
}
