package org.uitto.laboratory.bench.tpcc;

/**
 * The size of the data.
 *
 * @param shrink divides the numbers of items, customers and initial orders; 1 for the specification's size
 */
public record Scale(int warehouses, int shrink) {
    /** The greatest divisor that leaves a district the 20 orders which the stock level reads. */
    public static final int MAX_SHRINK = 100;

    /** The districts of a warehouse. */
    public static final int DISTRICTS = 10;

    /** The constant C of the specification's function NURand. */
    public static final int SKEW_OFFSET = 123;

    /** The specification's non-uniform distribution, {@code ((random(0, mask) | random(min, max)) + C) % size + min}. */
    public record Skew(int mask, int min, int max) {}

    /** Returns the number of items. */
    public int items() {
        return 100_000 / shrink;
    }

    /** Returns the number of customers of a district, which is also that of its initial orders. */
    public int customers() {
        return 3_000 / shrink;
    }

    /** Returns the number of a district's initial orders that are delivered. */
    public int deliveredOrders() {
        return customers() * 7 / 10;
    }

    /** Returns the distribution of the ordered items. */
    public Skew itemSkew() {
        return skew(8_192, 1, items());
    }

    /** Returns the distribution of the customers' numbers. */
    public Skew customerSkew() {
        return skew(1_024, 1, customers());
    }

    /** Returns the distribution of the numbers from which last names are made. */
    public Skew nameSkew() {
        return skew(256, 0, customers() / 3 - 1);
    }

    private Skew skew(int fullSize, int min, int max) {
        return new Skew(fullSize / Integer.highestOneBit(shrink) - 1, min, max);
    }
}
