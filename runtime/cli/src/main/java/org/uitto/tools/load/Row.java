package org.uitto.tools.load;

/**
 * A row that is ready for the nodes.
 *
 * @param line 1-based
 * @param cells see {@link org.uitto.entity.internal.columns.RowReader}
 */
public record Row(long line, String id, String cells) {}
