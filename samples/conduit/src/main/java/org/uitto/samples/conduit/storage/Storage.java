package org.uitto.samples.conduit.storage;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.stereotype.Component;
import org.uitto.entity.Key;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.replicated.ReplicationException.BrokenReference;

/** The three tables, and the queries of the list pages. */
@Component
public record Storage(
        BlockingRecords<User> users, BlockingRecords<Article> articles, BlockingRecords<Comment> comments) {
    /** Some articles, and the number of all that match. */
    public record Page(Collection<Article> articles, long total) {}

    public Page list(Optional<String> tag, Optional<String> authorId, Optional<String> fan, int offset, int limit) {
        if (fan.isEmpty()) {
            return page(articles.query(Article.LISTS).prefix(tag, authorId), offset, limit);
        }
        ViewQuery<?> favorites = articles.query(Article::fans).prefix(fan);
        if (tag.isEmpty() && authorId.isEmpty()) {
            return page(favorites, offset, limit);
        }
        // No index has this rare combination, so one user's favorites are filtered here.
        List<Article> found = articles.list(favorites.descending()).values().stream()
                .filter(article -> tag.stream().allMatch(article.content().tags()::contains))
                .filter(article -> authorId.stream().allMatch(article.authorId()::equals))
                .toList();
        return new Page(found.stream().skip(offset).limit(limit).toList(), found.size());
    }

    public Page feed(User user, int offset, int limit) {
        var authors = user.following().stream().map(id -> Key.of(null, id)).toList();
        return page(articles.query(Article.LISTS).prefixes(authors), offset, limit);
    }

    public List<?> tags() {
        ViewQuery<?> tagged = articles.query(Article.LISTS).from("");
        return articles.await(timeout -> tagged.distinct(ViewQuery.MAX_DISTINCT_VALUES, timeout));
    }

    public Collection<Comment> commentsOf(Article article) {
        return comments.list(
                        comments.query(Comment::articleId).prefix(article.id()).descending())
                .values();
    }

    /** Returns the new comment, or nothing if the article has been deleted. */
    public Optional<Comment> addComment(String articleId, String authorId, String body) {
        try {
            // The API has integers as ids, so a random one may be taken.
            while (true) {
                int number = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
                Comment comment = new Comment(articleId, number, authorId, Instant.now(), body);
                if (comments.create(Comment.idOf(articleId, number), comment)) {
                    return Optional.of(comment);
                }
            }
        } catch (BrokenReference _) {
            return Optional.empty();
        }
    }

    private Page page(ViewQuery<?> query, int offset, int limit) {
        var page = articles.await(timeout -> query.descending().skip(offset).page(limit, timeout));
        List<String> ids = page.rows().stream().map(ViewRow::entityId).toList();
        return new Page(articles.getAll(ids).values(), articles.await(query::count));
    }
}
