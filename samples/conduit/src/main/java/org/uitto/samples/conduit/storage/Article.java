package org.uitto.samples.conduit.storage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.kryo.KryoSerializable;

/** An article. Its fans are the ids of the users who have favorited it. */
public record Article(String id, String authorId, Instant createdAt, Content content, Set<String> fans)
        implements KryoSerializable {
    /** The part that the author edits. */
    public record Content(
            String slug, String title, String description, String body, List<String> tags, Instant updatedAt) {}

    static final EntityTypeKey<RecordCommand<Article>> KEY = RecordBehavior.typeKey("Article");

    public static final Unique<Article> SLUG =
            Unique.of(KEY, "slug", 1, article -> Optional.of(Key.of(article.content.slug)));

    /** The articles by tag, author and time. Null stands for any tag or author. */
    static final View<Article, Done> LISTS = View.of(KEY, "lists", 1, (_, article) -> article.listRows());

    static final View<Article, Done> BY_FAN = View.of(KEY, "by-fan", 1, (_, article) -> article.fanRows());

    private List<View.Row<Done>> listRows() {
        return Stream.concat(content.tags.stream(), Stream.of((String) null))
                .flatMap(tag -> Stream.of(Key.of(tag, authorId, createdAt), Key.of(tag, null, createdAt)))
                .map(View::row)
                .toList();
    }

    private List<View.Row<Done>> fanRows() {
        return fans.stream().map(fan -> View.row(Key.of(fan, createdAt))).toList();
    }

    public Article with(Content newContent, Set<String> newFans) {
        return new Article(id, authorId, createdAt, newContent, newFans);
    }
}
