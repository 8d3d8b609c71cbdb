package org.uitto.entity.internal.cascade;

import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** Deletes a record with its cascades, and returns whether it existed. */
public record DeleteRecord(String type, String id) implements Procedure<Boolean> {
    @Override
    public Boolean run(Transaction tx) {
        return tx.delete(new EntityTypeKey<RecordCommand<Object>>(type), id);
    }
}
