package org.uitto.laboratory.nemesis;

import java.util.List;

/**
 * The result of {@link Fault#begin}.
 *
 * @deprecated use {@link ActiveFault}
 */
@Deprecated
public record Ongoing(Nemesis nemesis, String description, List<String> nodes, Undo undo) {
    /** Ends a fault. */
    public interface Undo extends ActiveFault.Undo {}
}
