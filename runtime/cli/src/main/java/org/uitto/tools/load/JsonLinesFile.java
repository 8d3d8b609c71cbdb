package org.uitto.tools.load;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.internal.columns.Column;
import org.uitto.tools.sql.RowFile;
import org.uitto.tools.sql.SqlFailure;

/** A file with a JSON object on each line. Its columns are the keys of all objects. DuckDB would round its decimals. */
public final class JsonLinesFile implements RowFile {
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .build();

    private interface LineVisitor {
        /** @param parser is at the start of an object, and must be left at its end */
        void visit(long line, JsonParser parser) throws IOException;
    }

    private final Path file;
    private final Map<String, Integer> indexes = new LinkedHashMap<>();
    private long rowCount;

    /** Reads the keys. */
    public JsonLinesFile(Path file) {
        this.file = file;
        List<String> problems = new ArrayList<>();
        forEachLine(
                (_, parser) -> {
                    for (rowCount++; parser.nextToken() == JsonToken.FIELD_NAME; parser.skipChildren()) {
                        indexes.putIfAbsent(parser.currentName(), indexes.size());
                        parser.nextToken();
                    }
                },
                (line, reason) -> problems.add("line " + line + ": " + reason));
        if (indexes.isEmpty() && !problems.isEmpty()) {
            throw new SqlFailure("The file is not JSON Lines. In " + problems.getFirst() + ".");
        }
    }

    private void forEachLine(LineVisitor visitor, BiConsumer<Long, String> onMalformed) {
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            long number = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String text = ++number == 1 && line.startsWith("\ufeff") ? line.substring(1) : line;
                try (JsonParser parser = JSON.createParser(text)) {
                    if (parser.nextToken() == JsonToken.START_OBJECT) {
                        visitor.visit(number, parser);
                    } else if (!text.isBlank()) {
                        onMalformed.accept(number, "each line must be one JSON object, without an array around them");
                    }
                } catch (JsonProcessingException e) {
                    onMalformed.accept(
                            number,
                            "it is not one valid JSON object: "
                                    + e.getOriginalMessage().lines().findFirst().orElse(""));
                }
            }
        } catch (IOException e) {
            throw new SqlFailure("Cannot read " + file + ": " + e, e);
        }
    }

    @Override
    public List<String> names() {
        return List.copyOf(indexes.keySet());
    }

    @Override
    public long rowCount() {
        return rowCount;
    }

    @Override
    public void forEach(List<@Nullable Column> types, Visitor visitor) {
        forEachLine(
                (line, parser) -> {
                    @Nullable String[] cells = new String[types.size()];
                    while (parser.nextToken() == JsonToken.FIELD_NAME) {
                        Integer index = indexes.get(parser.currentName());
                        if (index == null) {
                            throw new SqlFailure(file + " has changed while it was read.");
                        }
                        cells[index] = cellOf(parser, types.get(index));
                    }
                    if (parser.nextToken() != null) {
                        throw new JsonParseException(parser, "something follows the object");
                    }
                    visitor.onRow(line, Arrays.asList(cells));
                },
                visitor::onMalformed);
    }

    /** Reads the next value. The numbers within it become strings, which keep all their digits. */
    private static @Nullable String cellOf(JsonParser parser, @Nullable Column type) throws IOException {
        JsonToken token = parser.nextToken();
        String kind = type == null ? Column.JSON : type.type();
        if (token == JsonToken.VALUE_NULL) {
            return null;
        } else if (token.isScalarValue() && !kind.equals(Column.JSON)) {
            return parser.getText();
        } else if (type != null && type.parts().isEmpty() && !type.types().isEmpty() && !kind.equals(Column.JSON)) {
            throw new JsonParseException(parser, type.name() + " must be a single value");
        }
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            for (int depth = 0; ; token = parser.nextToken()) {
                if (token.isNumeric()) {
                    json.writeString(parser.getText());
                } else {
                    json.copyCurrentEvent(parser);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
                if (depth == 0) {
                    break;
                }
            }
        }
        return text.toString();
    }
}
