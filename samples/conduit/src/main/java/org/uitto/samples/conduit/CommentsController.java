package org.uitto.samples.conduit;

import static org.uitto.samples.conduit.ArticlesController.articleAt;
import static org.uitto.samples.conduit.Refusal.found;
import static org.uitto.samples.conduit.Refusal.given;
import static org.uitto.samples.conduit.Refusal.requireAuthor;
import static org.uitto.samples.conduit.Refusal.text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;
import org.uitto.samples.conduit.storage.Comment;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.samples.conduit.storage.User;

/** The comments of an article. */
@RestController
@RequestMapping("/api/articles/{slug}/comments")
class CommentsController {
    record Form(@Nullable String body) {}

    record Body(@Nullable Form comment) {}

    record Shown(int id, String createdAt, String updatedAt, String body, Profile author) {}

    private final Storage storage;
    private final Authentication authentication;

    CommentsController(Storage storage, Authentication authentication) {
        this.storage = storage;
        this.authentication = authentication;
    }

    @GetMapping
    Map<String, List<Shown>> list(WebRequest request, @PathVariable String slug) {
        var comments = storage.commentsOf(articleAt(storage, slug));
        var authors = Profile.ofAll(storage, comments.stream().map(Comment::authorId), authentication.viewer(request));
        return Map.of(
                "comments",
                comments.stream()
                        .map(comment -> shown(comment, authors.apply(comment.authorId())))
                        .toList());
    }

    @PostMapping
    Map<String, Shown> add(WebRequest request, @PathVariable String slug, @RequestBody Body body) {
        User user = authentication.user(request);
        String text = text("body", given(body.comment(), "comment").body(), "", 10_000);
        Comment comment = found(storage.addComment(articleAt(storage, slug).id(), user.id(), text), "article");
        return Map.of("comment", shown(comment, Profile.of(user, Optional.of(user))));
    }

    @DeleteMapping("/{number}")
    void delete(WebRequest request, @PathVariable String slug, @PathVariable int number) {
        User user = authentication.user(request);
        String id = Comment.idOf(articleAt(storage, slug).id(), number);
        requireAuthor(user, found(storage.comments().get(id), "comment").authorId(), "comment");
        storage.comments().delete(id);
    }

    private static Shown shown(Comment comment, Profile author) {
        String time = ArticlesController.TIME.format(comment.createdAt());
        return new Shown(comment.number(), time, time, comment.body(), author);
    }
}
