package org.uitto.replicated.internal.part;

import java.util.Arrays;

/**
 * The owner of a transaction's idempotency key, and the class of its procedure, as hashes. Needs protocol version 9.
 *
 * @param hash that of the owner together with the key
 * @param procedure one for each way to identify the class; empty if the transaction is no procedure
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record KeyOwner(long hash, long[] procedure) {
    /** That of a key of protocol version 8, which matches any owner and any procedure. */
    public static final KeyOwner ANY = new KeyOwner(0, new long[0]);

    public boolean isAny() {
        return hash == 0;
    }

    public boolean matches(KeyOwner other) {
        return isAny() || other.isAny() || hash == other.hash;
    }

    /** Returns whether both are procedures, and of different classes. */
    public boolean hasOtherProcedureThan(KeyOwner other) {
        return procedure.length > 0
                && other.procedure.length > 0
                && Arrays.stream(procedure)
                        .noneMatch(own -> Arrays.stream(other.procedure).anyMatch(id -> id == own));
    }
}
