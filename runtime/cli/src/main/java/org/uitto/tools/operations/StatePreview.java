package org.uitto.tools.operations;

import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Picks the first few fields of an exported state, for a list. Nested objects are flattened, and a collection is given by its size. UUIDs come last. */
final class StatePreview {
    private static final int MAX_FIELDS = 4;
    private static final int MAX_CHARS = 60;

    /** A list is often seen by others, so these appear only on the entity's page. */
    private static final Pattern SECRET = Pattern.compile("(?i)password|secret|token|credential");

    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final JsonParser json;
    private final List<ObjectNode> fields = new ArrayList<>();
    private final List<ObjectNode> uuids = new ArrayList<>();
    private String id = "";

    private StatePreview(JsonParser json) {
        this.json = json;
    }

    /** Returns the {@code id} and the {@code fields} of a line of an export. A failed entity has the field {@code error}. */
    static ObjectNode of(String line) {
        try (JsonParser json = new JsonFactory().createParser(line)) {
            return new StatePreview(json).read();
        } catch (IOException e) {
            throw new IllegalStateException("A node has sent a state that cannot be shown: " + e.getMessage(), e);
        }
    }

    private ObjectNode read() throws IOException {
        json.nextToken();
        for (String name = json.nextFieldName(); name != null && fields.isEmpty(); name = json.nextFieldName()) {
            JsonToken value = json.nextToken();
            switch (name) {
                case "id" -> id = json.getText();
                case "state", "error" -> add(value == JsonToken.START_OBJECT ? "" : name);
                default -> json.skipChildren();
            }
        }
        return jsonObject()
                .put("id", id)
                .putPOJO(
                        "fields",
                        Stream.concat(fields.stream(), uuids.stream())
                                .limit(MAX_FIELDS)
                                .toList());
    }

    private void add(String path) throws IOException {
        if (fields.size() == MAX_FIELDS
                || path.endsWith("@class")
                || SECRET.matcher(path).find()) {
            json.skipChildren();
        } else if (json.currentToken() == JsonToken.START_OBJECT) {
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                json.nextToken();
                add(path.isEmpty() ? name : path + "." + name);
            }
        } else if (json.currentToken() == JsonToken.START_ARRAY) {
            int count = 0;
            for (; json.nextToken() != JsonToken.END_ARRAY; count++) {
                json.skipChildren();
            }
            add(path, count + (count == 1 ? " item" : " items"));
        } else if (json.currentToken() != JsonToken.VALUE_STRING
                || !json.getText().equals(id)) {
            add(path, json.getText());
        }
    }

    private void add(String path, String text) {
        (UUID.matcher(text).matches() ? uuids : fields)
                .add(jsonObject().put("name", shortened(path)).put("text", shortened(text)));
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_CHARS)) + "…";
    }
}
