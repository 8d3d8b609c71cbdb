package org.uitto.samples.conduit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.uitto.samples.conduit.Refusal.edited;
import static org.uitto.samples.conduit.Refusal.found;
import static org.uitto.samples.conduit.Refusal.given;
import static org.uitto.samples.conduit.Refusal.optionalText;
import static org.uitto.samples.conduit.Refusal.require;
import static org.uitto.samples.conduit.Refusal.text;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;
import org.uitto.samples.conduit.storage.Storage;
import org.uitto.samples.conduit.storage.User;

/** Accounts and profiles. */
@RestController
@RequestMapping("/api")
class UsersController {
    /** The feed has a prefix of about 40 bytes for each, and a query may have 100,000 bytes of them. */
    private static final int MAX_FOLLOWED = 2_000;

    record Form(
            @Nullable String username,
            @Nullable String email,
            @Nullable String password,
            @Nullable String bio,
            @Nullable String image) {}

    record Body(@Nullable Form user) {}

    record Account(String username, String email, String bio, String image, String token) {}

    private final Storage storage;
    private final Authentication authentication;

    UsersController(Storage storage, Authentication authentication) {
        this.storage = storage;
        this.authentication = authentication;
    }

    @PostMapping("/users")
    @ResponseStatus(HttpStatus.CREATED)
    Map<String, Account> signUp(@RequestBody Body body) {
        Form form = given(body.user(), "user");
        User blank = new User(UUID.randomUUID().toString(), "", "", "", "", "", Set.of());
        User user = filled(blank, form, Optional.of(hashOf(form.password())));
        storage.users().create(user.id(), user);
        return accountOf(user);
    }

    @PostMapping("/users/login")
    Map<String, Account> logIn(@RequestBody Body body) {
        Form form = given(body.user(), "user");
        String email = text("email", form.email(), "", 254);
        String password = text("password", form.password(), "", 1_000);
        Optional<User> user = storage.users().findBy(User::email, email.strip());
        return accountOf(user.filter(known -> authentication.hasPassword(known, password))
                .orElseThrow(() -> new Refusal(401, "credentials", "invalid")));
    }

    @GetMapping("/user")
    Map<String, Account> current(WebRequest request) {
        return accountOf(authentication.user(request));
    }

    @PutMapping("/user")
    Map<String, Account> update(WebRequest request, @RequestBody Body body) {
        String id = authentication.user(request).id();
        Form form = given(body.user(), "user");
        Optional<String> hash = Optional.ofNullable(form.password()).map(this::hashOf);
        Optional<User> updated = storage.users().update(id, old -> filled(old, form, hash));
        return accountOf(found(updated, "user"));
    }

    @GetMapping("/profiles/{username}")
    Map<String, Profile> profile(WebRequest request, @PathVariable String username) {
        return Map.of("profile", Profile.of(named(username), authentication.viewer(request)));
    }

    @RequestMapping(
            path = "/profiles/{username}/follow",
            method = {RequestMethod.POST, RequestMethod.DELETE})
    Map<String, Profile> follow(WebRequest request, HttpMethod method, @PathVariable String username) {
        String id = authentication.user(request).id();
        User author = named(username);
        boolean follows = method.equals(HttpMethod.POST);
        Optional<User> viewer = storage.users()
                .update(
                        id,
                        old -> old.withFollowing(
                                edited("authors", old.following(), author.id(), follows, MAX_FOLLOWED)));
        return Map.of("profile", Profile.of(author, viewer));
    }

    private User named(String username) {
        return found(storage.users().findBy(User::username, username.strip()), "profile");
    }

    private String hashOf(@Nullable String password) {
        return authentication.hashOf(text("password", password, "", 1_000));
    }

    private static User filled(User old, Form form, Optional<String> passwordHash) {
        String username = text("username", form.username(), old.username(), 100).strip();
        String email = text("email", form.email(), old.email(), 254).strip();
        require(username.matches("(?!\\.+$)[^/\\\\\\p{Cntrl}\\p{Cs}]+"), "username", "cannot be part of a URL");
        require(email.matches("\\S+@\\S+") && email.getBytes(UTF_8).length <= 254, "email", "is invalid");
        return new User(
                old.id(),
                username,
                email,
                passwordHash.orElse(old.passwordHash()),
                optionalText("bio", form.bio(), old.bio(), 10_000),
                optionalText("image", form.image(), old.image(), 2_000),
                old.following());
    }

    private Map<String, Account> accountOf(User user) {
        return Map.of(
                "user",
                new Account(user.username(), user.email(), user.bio(), user.image(), authentication.tokenOf(user)));
    }
}
