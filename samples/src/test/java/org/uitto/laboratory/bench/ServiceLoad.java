package org.uitto.laboratory.bench;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A load of the {@link ServiceBenchmark}: deposits to random wallets.
 *
 * @param amount the commands per second if {@code isFixedRate}, otherwise the commands in flight
 * @param typeCount the entity types among which the wallets are divided
 */
record ServiceLoad(boolean isFixedRate, int amount, int typeCount) implements ServiceCluster.Load {
    static final int WALLETS = 100_000;

    private static final Pattern SYNTAX = Pattern.compile("(\\d{1,7})(/s)?:([1-9]\\d{0,3})");

    /** Parses {@code 48:8} or {@code 1000/s:8}. */
    static ServiceLoad parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "\"" + text
                            + "\" is not a load. Write 48:8 for 48 commands in flight to 8 types, or 1000/s:8 for a fixed rate.");
        }
        return new ServiceLoad(
                parts.group(2) != null, Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(3)));
    }

    /** Returns the part that one node sends, in the syntax of {@link #parse}. */
    @Override
    public String partOf(int node) {
        return (amount + node) / ServiceCluster.NODES + (isFixedRate ? "/s:" : ":") + typeCount;
    }

    String label() {
        return String.format(Locale.ROOT, isFixedRate ? "%,d/s" : "%d in flight", amount);
    }
}
