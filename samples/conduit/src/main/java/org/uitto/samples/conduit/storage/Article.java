package org.uitto.samples.conduit.storage;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.uitto.entity.Indexed;
import org.uitto.entity.Key;
import org.uitto.entity.Table;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.Tables;

/** An article. Its fans are the ids of the users who have favorited it. */
@Table
public record Article(
        String id,
        String authorId,
        Instant createdAt,
        Content content,
        @Indexed(then = "createdAt") Set<String> fans) {
    /** The part that the author edits. */
    public record Content(
            String slug, String title, String description, String body, List<String> tags, Instant updatedAt) {}

    public static final Unique<Article> SLUG =
            Unique.of(Tables.keyOf(Article.class), "slug", 1, article -> Optional.of(Key.of(article.content.slug)));

    /** The articles by tag, author and time. Null stands for any tag or author. */
    static final View<Article, Done> LISTS =
            View.of(Tables.keyOf(Article.class), "lists", 1, (_, article) -> article.listRows());

    private List<View.Row<Done>> listRows() {
        return Stream.concat(content.tags.stream(), Stream.of((String) null))
                .flatMap(tag -> Stream.of(Key.of(tag, authorId, createdAt), Key.of(tag, null, createdAt)))
                .map(View::row)
                .toList();
    }

    public Article with(Content newContent, Set<String> newFans) {
        return new Article(id, authorId, createdAt, newContent, newFans);
    }
}
