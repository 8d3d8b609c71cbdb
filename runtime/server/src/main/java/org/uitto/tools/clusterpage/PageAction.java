package org.uitto.tools.clusterpage;

import java.util.List;

/**
 * A button of the page.
 *
 * @param id the action that the button requests
 * @param label the button's text
 * @param explanation the effect, in one sentence, for a reader who does not know Raft
 * @param targets the current valid targets: nodes by id, and links as two ids separated by a space
 */
public record PageAction(String id, String label, String explanation, List<String> targets) {
    public PageAction {
        targets = List.copyOf(targets);
    }
}
