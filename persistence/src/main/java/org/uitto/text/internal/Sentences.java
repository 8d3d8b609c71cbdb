package org.uitto.text.internal;

/** Joins the message of a failure, which may or may not end with a period, with other sentences. */
public final class Sentences {
    private Sentences() {}

    /** Returns the text with one final period. */
    public static String withFinalPeriod(String text) {
        return text.endsWith(".") ? text : text + ".";
    }
}
