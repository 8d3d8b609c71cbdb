package org.uitto.log;

/** Validates node and group names. Every message carries names, so this avoids regular expressions. */
final class NodeAndGroupNameValidator {
    private NodeAndGroupNameValidator() {}

    /**
     * Returns whether {@code name} has 1 to {@code maxChars} letters, digits, dots, dashes and underscores, and starts
     * with a letter or digit.
     */
    static boolean isValid(String name, int maxChars) {
        if (name.isEmpty() || name.length() > maxChars || !isLetterOrDigit(name.charAt(0))) {
            return false;
        }
        for (int i = 1; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!isLetterOrDigit(c) && c != '.' && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    private static boolean isLetterOrDigit(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    }
}
