package org.uitto.samples.conduit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.uitto.entity.records.Records;
import org.uitto.samples.conduit.Client.Response;
import org.uitto.samples.conduit.storage.Article;
import org.uitto.samples.conduit.storage.Comment;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.spring.UittoTest;

/** Calls each endpoint of the specification. */
@Tag("thorough")
@UittoTest(freshNode = true, properties = "conduit.hash-iterations=10")
@DirtiesContext
class ConduitTest {
    private final Client guest;
    private final Client anna;
    private final Client bert;

    ConduitTest(@LocalServerPort int port) {
        guest = new Client(port, "");
        guest.awaitReady();
        anna = guest.as(guest.signUp("anna", "anna@example.com").expect(201));
        bert = guest.as(guest.signUp("bert", "bert@example.com").expect(201));
    }

    /** Returns the path of the new article. */
    private static String publish(Client author, String title, String tags) {
        String article = "{'article':{'title':'" + title + "','description':'d','body':'b','tagList':[" + tags + "]}}";
        return "/api/articles/"
                + author.send("POST /api/articles " + article).expect(201).at("/article/slug");
    }

    private static void assertValue(Client client, String request, String pointer, String expected) {
        assertThat(client.send(request).expect(200).at(pointer)).as(request).isEqualTo(expected);
    }

    private void assertList(String query, String expected) {
        Response list = bert.send("GET /api/articles" + query).expect(200);
        assertThat(list.body().findValuesAsString("title") + " of " + list.at("/articlesCount"))
                .as(query)
                .isEqualTo(expected);
    }

    @Test
    void accountsHaveUniqueNamesAndAddresses() {
        assertThat(guest.signUp("other", "Anna@example.com").expect(409).at(""))
                .isEqualTo("{\"errors\":{\"email\":[\"has already been taken\"]}}");
        bert.send("PUT /api/user {'user':{'username':'anna'}}").expect(409);
        anna.send("PUT /api/user {'user':{'username':'änni','bio':'<b>','password':'new'}}")
                .expect(200);
        bert.send("PUT /api/user {'user':{'username':'anna'}}").expect(200);
        guest.signUp("other", "other@example.com").expect(201);

        guest.logIn("anna@example.com", "secret").expect(401);
        assertValue(guest.as(guest.logIn("anna@example.com", "new")), "GET /api/user", "/user/username", "änni");
        assertValue(guest, "GET /api/profiles/%C3%A4nni", "/profile/bio", "<b>");
        guest.send("GET /api/profiles/bert").expect(404);
        guest.send("GET /api/profiles/" + "x".repeat(2_000)).expect(400);
        guest.send("GET /api/user").expect(401);
        new Client(guest.port(), anna.token() + "x").send("GET /api/user").expect(401);
        guest.signUp(" ", "x@example.com").expect(422);
        guest.signUp("a\\u0308nni", "x@example.com").expect(409);
        guest.signUp("\\ud800", "x@example.com").expect(422);
        guest.signUp("spaced", "spaced@example.com ").expect(201);
        guest.logIn("spaced@example.com ", "secret").expect(200);
        guest.signUp("x", "x").expect(422);
        guest.send("POST /api/users {}").expect(422);
        guest.send("POST /api/users {").expect(400);
    }

    @Test
    void articlesAreListedEditedDiscussedAndDeleted() {
        String first = publish(anna, "A", "'tea','jazz','tea'");
        String second = publish(bert, "B", "'tea'");
        publish(anna, "C", "");
        assertList("/feed", "[] of 0");
        assertValue(bert, "POST /api/profiles/anna/follow", "/profile/following", "true");
        assertValue(bert, "POST " + first + "/favorite", "/article/favorited", "true");
        assertValue(bert, "POST " + first + "/favorite", "/article/favoritesCount", "1");
        assertValue(bert, "POST " + second + "/favorite", "/article/author/username", "bert");

        assertList("", "[C, B, A] of 3");
        assertList("?offset=1&limit=1", "[B] of 3");
        assertList("?tag=tea", "[B, A] of 2");
        assertList("?author=anna", "[C, A] of 2");
        assertList("?author=anna&tag=tea", "[A] of 1");
        assertList("?author=unknown", "[] of 0");
        assertList("?favorited=bert", "[B, A] of 2");
        assertList("?favorited=bert&tag=jazz", "[A] of 1");
        assertList("?favorited=bert&author=bert", "[B] of 1");
        assertList("/feed", "[C, A] of 2");
        assertValue(guest, "GET /api/tags", "/tags", "[\"jazz\",\"tea\"]");
        guest.send("GET /api/articles?limit=0").expect(422);

        bert.send("POST " + first + "/comments {'comment':{'body':'Good'}}").expect(200);
        String comment = first + "/comments/"
                + bert.send("POST " + first + "/comments {'comment':{'body':'Bad'}}")
                        .at("/comment/id");
        anna.send("DELETE " + comment).expect(403);
        bert.send("DELETE " + comment).expect(200);
        bert.send("PUT " + first + " {'article':{'title':'D'}}").expect(403);
        String renamed = "/api/articles/"
                + anna.send("PUT " + first + " {'article':{'title':'D'}}").at("/article/slug");
        guest.send("GET " + first).expect(404);
        assertValue(guest, "GET " + renamed, "/article/favoritesCount", "1");
        assertValue(guest, "GET " + renamed + "/comments", "/comments/0/body", "Good");

        bert.send("DELETE " + renamed).expect(403);
        anna.send("DELETE " + renamed).expect(200);
        assertValue(bert, "DELETE " + second + "/favorite", "/article/favoritesCount", "0");
        assertValue(bert, "DELETE /api/profiles/anna/follow", "/profile/following", "false");
        assertList("?favorited=bert", "[] of 0");
        assertValue(guest, "GET /api/tags", "/tags", "[\"tea\"]");
        assertThat(publish(anna, "हिंदी", "")).startsWith("/api/articles/हिंदी-");
    }

    @Test
    void anArticleIsDeletedWithAnyNumberOfComments(@Autowired Storage storage, @Autowired ActorSystem<?> system) {
        String other = publish(anna, "Other", "");
        bert.send("POST " + other + "/comments {'comment':{'body':'Stays'}}").expect(200);
        Records<Comment> comments = Records.of(system, Comment.class).withTimeout(Client.TIMEOUT);

        for (int count : List.of(0, 999, 1_000, 2_100)) {
            String path = publish(anna, "A", "");
            Article article = ArticlesController.articleAt(storage, path.substring(path.lastIndexOf('/') + 1));
            // Comments with equal times have equal keys in the view.
            IntStream.range(0, count)
                    .mapToObj(i -> comments.create(
                                    Comment.idOf(article.id(), i),
                                    new Comment(article.id(), i, article.authorId(), Instant.EPOCH, "Text"))
                            .toCompletableFuture())
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(storage.commentsOf(article)).hasSize(count);

            anna.send("DELETE " + path).expect(200);

            guest.send("GET " + path).expect(404);
            assertThat(storage.addComment(article.id(), article.authorId(), "Late"))
                    .isEmpty();
            assertThat(storage.comments().all().values())
                    .as("after %s comments", count)
                    .extracting(Comment::body)
                    .containsExactly("Stays");
        }
    }

    @Test
    void commentsThatRaceWithTheDeletionLeaveNoOrphan(@Autowired Storage storage) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (int round = 0; round < 10; round++) {
                String path = publish(anna, "A", "");
                String comment = "POST " + path + "/comments {'comment':{'body':'Text'}}";
                bert.send(comment).expect(200);
                var racers = IntStream.range(0, 4)
                        .mapToObj(_ -> CompletableFuture.supplyAsync(
                                () -> IntStream.range(0, 3)
                                        .mapToObj(_ -> bert.send(comment).status())
                                        .toList(),
                                threads))
                        .toList();

                anna.send("DELETE " + path).expect(200);

                racers.forEach(statuses -> assertThat(statuses.join()).isSubsetOf(200, 404));
                assertThat(storage.comments().all()).isEmpty();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
