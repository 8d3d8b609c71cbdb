package org.uitto.tools.clusterpage;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The actions that a page offers to anyone who can open it. Without them the page is read-only. Thread-safe. */
public interface PageActions {
    /** Returns the purpose of these actions, in one sentence. */
    String why();

    /** Returns all actions, including those that currently have no target. */
    List<PageAction> offered();

    /**
     * Performs an action.
     *
     * @param group the group that the page shows
     * @return the result in one sentence; fails with an {@link IllegalStateException} that gives the reason if the
     *     action is not possible
     */
    CompletionStage<String> perform(String action, String target, String group);
}
