package org.uitto.samples.conduit;

import static org.uitto.samples.conduit.Refusal.edited;
import static org.uitto.samples.conduit.Refusal.found;
import static org.uitto.samples.conduit.Refusal.given;
import static org.uitto.samples.conduit.Refusal.require;
import static org.uitto.samples.conduit.Refusal.requireAuthor;
import static org.uitto.samples.conduit.Refusal.text;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewQuery;
import org.uitto.samples.conduit.storage.Article;
import org.uitto.samples.conduit.storage.Article.Content;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.samples.conduit.storage.User;

/** Articles, their lists, favorites and tags. */
@RestController
@RequestMapping("/api")
class ArticlesController {
    static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final int MAX_TAGS = 20;

    record Form(
            @Nullable String title,
            @Nullable String description,
            @Nullable String body,
            @Nullable List<String> tagList) {}

    record Body(@Nullable Form article) {}

    record Shown(
            String slug,
            String title,
            String description,
            String body,
            List<String> tagList,
            String createdAt,
            String updatedAt,
            boolean favorited,
            int favoritesCount,
            Profile author) {}

    record Listed(List<Shown> articles, long articlesCount) {}

    private final Storage storage;
    private final Authentication authentication;

    ArticlesController(Storage storage, Authentication authentication) {
        this.storage = storage;
        this.authentication = authentication;
    }

    @GetMapping("/articles")
    Listed list(
            WebRequest request,
            @RequestParam Optional<String> tag,
            @RequestParam Optional<String> author,
            @RequestParam Optional<String> favorited,
            @RequestParam(defaultValue = "0") int offset,
            @RequestParam(defaultValue = "20") int limit) {
        requirePage(offset, limit);
        return listed(
                storage.list(tag, author.map(this::idOf), favorited.map(this::idOf), offset, limit),
                authentication.viewer(request));
    }

    @GetMapping("/articles/feed")
    Listed feed(
            WebRequest request,
            @RequestParam(defaultValue = "0") int offset,
            @RequestParam(defaultValue = "20") int limit) {
        User user = authentication.user(request);
        requirePage(offset, limit);
        return listed(storage.feed(user, offset, limit), Optional.of(user));
    }

    @GetMapping("/tags")
    Map<String, List<?>> tags() {
        return Map.of("tags", storage.tags());
    }

    @PostMapping("/articles")
    @ResponseStatus(HttpStatus.CREATED)
    Map<String, Shown> create(WebRequest request, @RequestBody Body body) {
        User user = authentication.user(request);
        String id = UUID.randomUUID().toString();
        Instant now = Instant.now();
        Content content = filled(id, new Content("", "", "", "", List.of(), now), body, now);
        Article article = new Article(id, user.id(), now, content, Set.of());
        storage.articles().create(id, article);
        return single(article, Optional.of(user));
    }

    @GetMapping("/articles/{slug}")
    Map<String, Shown> read(WebRequest request, @PathVariable String slug) {
        return single(articleAt(storage, slug), authentication.viewer(request));
    }

    @PutMapping("/articles/{slug}")
    Map<String, Shown> update(WebRequest request, @PathVariable String slug, @RequestBody Body body) {
        User user = authentication.user(request);
        return changed(slug, user, old -> {
            requireAuthor(user, old.authorId(), "article");
            return old.with(filled(old.id(), old.content(), body, Instant.now()), old.fans());
        });
    }

    @DeleteMapping("/articles/{slug}")
    void delete(WebRequest request, @PathVariable String slug) {
        User user = authentication.user(request);
        Article article = articleAt(storage, slug);
        requireAuthor(user, article.authorId(), "article");
        storage.articles().deleteInBatches(article.id());
    }

    @RequestMapping(
            path = "/articles/{slug}/favorite",
            method = {RequestMethod.POST, RequestMethod.DELETE})
    Map<String, Shown> favorite(WebRequest request, HttpMethod method, @PathVariable String slug) {
        User user = authentication.user(request);
        boolean isFan = method.equals(HttpMethod.POST);
        return changed(
                slug,
                user,
                old -> old.with(
                        old.content(), edited("favorites", old.fans(), user.id(), isFan, View.MAX_ROWS_PER_ENTITY)));
    }

    static Article articleAt(Storage storage, String slug) {
        return found(storage.articles().find(Article.SLUG, Key.of(slug)), "article");
    }

    private Map<String, Shown> changed(String slug, User user, UnaryOperator<Article> change) {
        String id = articleAt(storage, slug).id();
        return single(found(storage.articles().update(id, change), "article"), Optional.of(user));
    }

    /** An unknown name gets an id that matches no article. */
    private String idOf(String username) {
        return storage.users()
                .findBy(User::username, username.strip())
                .map(User::id)
                .orElse("");
    }

    private static void requirePage(int offset, int limit) {
        require(offset >= 0 && offset <= ViewQuery.MAX_SKIPPED_ROWS, "offset", "must be from 0 to 1000000");
        require(limit > 0 && limit <= ViewQuery.MAX_PAGE_ROWS, "limit", "must be from 1 to 1000");
    }

    private static Content filled(String id, Content old, Body body, Instant now) {
        Form form = given(body.article(), "article");
        String title = text("title", form.title(), old.title(), 200);
        String slug =
                (title + "-" + id.substring(0, 8)).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{M}\\p{N}]+", "-");
        List<String> tags = Objects.requireNonNullElse(form.tagList(), old.tags());
        require(tags.size() <= MAX_TAGS, "tagList", "has more than " + MAX_TAGS + " tags");
        return new Content(
                slug,
                title,
                text("description", form.description(), old.description(), 1_000),
                text("body", form.body(), old.body(), 100_000),
                tags.stream()
                        .map(tag -> text("tag", tag, "", 100))
                        .distinct()
                        .sorted()
                        .toList(),
                now);
    }

    private Map<String, Shown> single(Article article, Optional<User> viewer) {
        Listed one = listed(new Storage.Page(List.of(article), 1), viewer);
        return Map.of("article", one.articles().getFirst());
    }

    private Listed listed(Storage.Page page, Optional<User> viewer) {
        var authors = Profile.ofAll(storage, page.articles().stream().map(Article::authorId), viewer);
        List<Shown> shown = new ArrayList<>();
        for (Article article : page.articles()) {
            Content content = article.content();
            shown.add(new Shown(
                    content.slug(),
                    content.title(),
                    content.description(),
                    content.body(),
                    content.tags(),
                    TIME.format(article.createdAt()),
                    TIME.format(content.updatedAt()),
                    viewer.map(User::id).filter(article.fans()::contains).isPresent(),
                    article.fans().size(),
                    authors.apply(article.authorId())));
        }
        return new Listed(shown, page.total());
    }
}
