package org.uitto.laboratory.bench.tpcc;

/** The five transactions. Their names in lower case are those of the SQL functions. */
public enum Kind {
    NEW_ORDER(45),
    PAYMENT(43),
    ORDER_STATUS(4),
    DELIVERY(4),
    STOCK_LEVEL(4);

    /** Its share of the mix. */
    public final int percent;

    Kind(int percent) {
        this.percent = percent;
    }

    /** Returns whether it writes nothing. */
    public boolean isReadOnly() {
        return this == ORDER_STATUS || this == STOCK_LEVEL;
    }
}
