package org.uitto.samples.conduit.storage;

import java.time.Instant;
import java.util.List;
import org.apache.pekko.Done;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;

/** A comment. Its number is unique within its article. */
public record Comment(String articleId, int number, String authorId, Instant createdAt, String body)
        implements KryoSerializable {
    static final EntityTypeKey<RecordCommand<Comment>> KEY = RecordBehavior.typeKey("Comment");

    static final View<Comment, Done> BY_ARTICLE = View.of(
            KEY, "by-article", 1, (_, comment) -> List.of(View.row(Key.of(comment.articleId, comment.createdAt))));

    public static String idOf(String articleId, int number) {
        return articleId + "/" + number;
    }
}
