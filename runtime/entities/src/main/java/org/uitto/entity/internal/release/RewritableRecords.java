package org.uitto.entity.internal.release;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.store.internal.StoreView;
import org.uitto.store.internal.rows.Row;
import org.uitto.store.internal.rows.RowKey;

/** The format of the records that a {@link RecordRewriter} passes over. */
public interface RewritableRecords {
    RowKey firstKey(int slice);

    /** Returns the next rows of all kinds, up to a number and a total size. */
    List<Row> page(StoreView view, RowKey next, int endSlice, int maxCount);

    /** Returns the row's value as this process writes it; null if that is the same, might lose data, or is no entity. */
    byte @Nullable [] rewrite(Row row, RewriteFindings findings);

    /** Returns the schemas of all records that the store has ever had. */
    List<ClassShapes> schemas();

    /** Sets whether no record has another version. Equal schemas do not show that, because some changes leave them the same. */
    void setAllCurrent(boolean isCurrent);

    /** Returns whether an earlier release has left records that need its undeclared migration. */
    boolean hasUnconverted();

    void setUnconverted(boolean hasUnconverted);
}
