package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Reads a JSON file as a record. Lists, flags and counts are optional; all other missing fields, and unknown, duplicate
 * or mistyped ones, are errors.
 */
public final class JsonFile {
    private static final JsonMapper MAPPER = mapper();

    private JsonFile() {}

    private static JsonMapper mapper() {
        JsonMapper.Builder mapper = JsonMapper.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .changeDefaultNullHandling(nulls -> JsonSetter.Value.forValueNulls(Nulls.FAIL, Nulls.FAIL))
                .withCoercionConfig(
                        LogicalType.Textual,
                        strict -> strict.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail));
        for (Class<?> type : List.of(List.class, Set.class, Map.class)) {
            mapper.withConfigOverride(type, o -> o.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)));
        }
        for (Class<?> type : List.of(boolean.class, long.class)) {
            mapper.withConfigOverride(type, o -> o.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.SET)));
        }
        return mapper.build();
    }

    /**
     * Reads a file.
     *
     * @throws IOException if the file cannot be read or does not match the record; the message is one line with the
     *     location
     */
    public static <T> T read(Path file, Class<T> type) throws IOException {
        try (JsonParser parser = MAPPER.createParser(file.toFile())) {
            try {
                return MAPPER.readValue(parser, type);
            } catch (UnrecognizedPropertyException e) {
                // This exception has no location, because Jackson buffers unknown fields until their object ends.
                throw invalid(file, parser.currentLocation(), e);
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            throw invalid(file, e.getLocation(), e);
        }
    }

    private static IOException invalid(Path file, @Nullable TokenStreamLocation at, JacksonException e) {
        String place = at == null ? "" : ":" + at.getLineNr() + ":" + at.getColumnNr();
        return new IOException(
                file + place + ": " + e.getOriginalMessage().lines().findFirst().orElse("not JSON"), e);
    }
}
