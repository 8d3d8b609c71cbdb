package org.uitto.samples.conduit.storage;

import static org.uitto.entity.References.OnDelete.CASCADE;

import java.time.Instant;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;

/** A comment. Its number is unique within its article. */
@Table
public record Comment(
        @References(to = Article.class, onDelete = CASCADE) @Indexed(then = "createdAt")
        String articleId,

        int number,
        String authorId,
        Instant createdAt,
        String body) {
    public static String idOf(String articleId, int number) {
        return articleId + "/" + number;
    }
}
