package org.uitto.samples.conduit.storage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorSystem;
import org.springframework.context.annotation.Bean;
import org.springframework.stereotype.Component;
import org.uitto.entity.Entity;
import org.uitto.entity.Key;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** The three types of records, the queries of the list pages, and the procedures that keep each comment with its article. */
@Component
public final class Storage {
    /** Some articles, and the number of all that match. */
    public record Page(Collection<Article> articles, long total) {}

    /** Leaves one write of a transaction for the article. */
    private static final int COMMENTS_PER_DELETE = Transaction.MAX_STEPS - 1;

    public final BlockingRecords<User> users;
    public final BlockingRecords<Article> articles;
    public final BlockingRecords<Comment> comments;
    private final BlockingTransactions transactions;

    Storage(ActorSystem<?> system, BlockingTransactions transactions) {
        this.transactions = transactions;
        users = Records.of(system, User.KEY).blocking();
        articles = Records.of(system, Article.KEY).blocking();
        comments = Records.of(system, Comment.KEY).blocking();
    }

    @Bean
    static Entity<?, ?> userType() {
        return Entity.of(User.KEY, context -> new RecordBehavior<User>(context) {})
                .withUnique(User.EMAIL, User.NAME);
    }

    @Bean
    static Entity<?, ?> articleType() {
        return Entity.of(Article.KEY, context -> new RecordBehavior<Article>(context) {})
                .withUnique(Article.SLUG)
                .withViews(Article.LISTS, Article.BY_FAN);
    }

    @Bean
    static Entity<?, ?> commentType() {
        return Entity.of(Comment.KEY, context -> new RecordBehavior<Comment>(context) {})
                .withViews(Comment.BY_ARTICLE);
    }

    public Page list(Optional<String> tag, Optional<String> authorId, Optional<String> fan, int offset, int limit) {
        if (fan.isEmpty()) {
            return page(articles.query(Article.LISTS).prefix(tag, authorId), offset, limit);
        } else if (tag.isEmpty() && authorId.isEmpty()) {
            return page(articles.query(Article.BY_FAN).prefix(fan), offset, limit);
        }
        // No view has this rare combination, so one user's favorites are filtered here.
        List<Article> found = all(articles, articles.query(Article.BY_FAN).prefix(fan)).stream()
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

    public List<Comment> commentsOf(Article article) {
        return all(comments, comments.query(Comment.BY_ARTICLE).prefix(article.id()));
    }

    /** Returns the new comment, or nothing if the article has been deleted. */
    public Optional<Comment> addComment(String articleId, String authorId, String body) {
        return transactions.call(new AddComment(
                articleId, authorId, body, ThreadLocalRandom.current().nextInt()));
    }

    /** @param random selects its number. The API has integers as ids, so that may be taken */
    record AddComment(String articleId, String authorId, String body, int random)
            implements Procedure<Optional<Comment>> {
        @Override
        public Optional<Comment> run(Transaction tx) {
            if (tx.get(Article.KEY, articleId).isEmpty()) {
                return Optional.empty();
            }
            Comment comment = new Comment(articleId, freeNumber(tx), authorId, Instant.now(), body);
            tx.create(Comment.KEY, Comment.idOf(articleId, comment.number()), comment);
            return Optional.of(comment);
        }

        private int freeNumber(Transaction tx) {
            int number = 1 + Math.floorMod(random, Integer.MAX_VALUE);
            while (tx.get(Comment.KEY, Comment.idOf(articleId, number)).isPresent()) {
                number = 1 + number % Integer.MAX_VALUE;
            }
            return number;
        }
    }

    /**
     * Deletes an article with its comments. With 999 or more, that takes several transactions. The last one deletes the article, so a failure leaves no orphan, and the
     * author can repeat the request.
     */
    public void deleteArticle(String id) {
        boolean isDone;
        do {
            isDone = transactions.call(new DeleteArticle(id));
        } while (!isDone);
    }

    /** Deletes some comments, and returns whether it has deleted the article with the last of them. */
    record DeleteArticle(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Set<String> ids = tx.list(tx.query(Comment.BY_ARTICLE).prefix(id), COMMENTS_PER_DELETE)
                    .keySet();
            ids.forEach(comment -> tx.delete(Comment.KEY, comment));
            boolean isLast = ids.size() < COMMENTS_PER_DELETE;
            if (isLast) {
                tx.delete(Article.KEY, id);
            }
            return isLast;
        }
    }

    private Page page(ViewQuery<?> query, int offset, int limit) {
        var page = articles.await(timeout -> query.descending().skip(offset).page(limit, timeout));
        return new Page(recordsOf(articles, page), articles.await(query::count));
    }

    private static <T> List<T> all(BlockingRecords<T> records, ViewQuery<?> query) {
        List<T> found = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            Optional<String> cursor = next;
            var page = records.await(timeout -> query.descending().page(Records.MAX_IDS, cursor, timeout));
            found.addAll(recordsOf(records, page));
            next = page.next();
        } while (next.isPresent());
        return found;
    }

    private static <T> Collection<T> recordsOf(BlockingRecords<T> records, ViewPage<?> page) {
        return records.getAll(page.rows().stream().map(ViewRow::entityId).toList())
                .values();
    }
}
