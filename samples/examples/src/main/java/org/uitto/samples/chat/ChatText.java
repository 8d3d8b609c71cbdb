package org.uitto.samples.chat;

import java.util.Optional;

/** Validates user input: limited length, no control characters. */
final class ChatText {
    private ChatText() {}

    /** Returns an error message for the user if {@code text} is invalid. */
    static Optional<String> problem(String what, String text, int maxLength) {
        if (text.isBlank()) {
            return Optional.of("The " + what + " is empty.");
        } else if (text.length() > maxLength) {
            return Optional.of("The " + what + " has " + text.length() + " characters; " + maxLength + " are allowed.");
        } else if (text.chars().anyMatch(character -> Character.isISOControl(character) && character != '\n')) {
            return Optional.of("The " + what + " contains control characters.");
        }
        return Optional.empty();
    }
}
