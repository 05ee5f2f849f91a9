package dev.checkedraft.text;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.SerializableString;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Writes values as JSON, in the same form for traces, ports and the cluster: whole numbers, strings, booleans, null,
 * optionals, collections, maps and public records. Throws {@link IllegalArgumentException} for any other value.
 */
public final class JsonWriter {
    /** Leaves the streams open, and escapes characters beyond U+FFFF in UTF-8 output, as saved traces do. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .build();

    /** A value that converts itself to a writable value on demand, so that the converted form is not kept in memory. */
    public interface Convertible {
        Object asJson();
    }

    private JsonWriter() {}

    /** Formats a value on one line. */
    public static String text(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            write(json, value);
        } catch (JacksonException e) {
            throw new UncheckedIOException(JsonErrors.asIoException(e));
        }
        return text.toString();
    }

    /** Writes a value on one line, in UTF-8, and leaves the stream open. */
    public static void write(OutputStream out, Object value) throws IOException {
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), out)) {
            write(json, value);
        } catch (JacksonException e) {
            throw JsonErrors.asIoException(e);
        }
    }

    /** Writes a value with the caller's generator, whose {@link JacksonException} the caller must handle. */
    public static void write(JsonGenerator json, @Nullable Object value) {
        switch (value) {
            case Long _, Integer _, LongAdder _ -> json.writeNumber(((Number) value).longValue());
            case BigDecimal number -> json.writeNumber(number);
            case String string -> json.writeString(string);
            case Boolean flag -> json.writeBoolean(flag);
            case Optional<?> optional -> write(json, optional.isPresent() ? optional.get() : null);
            case Entry entry -> {
                Voters voters = entry.voters();
                json.writeStartObject();
                json.writeNumberProperty("term", entry.term());
                json.writeName(voters == null ? "value" : "voters");
                write(json, voters == null ? entry.value() : voters);
                json.writeEndObject();
            }
            case LogChange log -> {
                // Written field by field, because log changes are too frequent in traces for reflection.
                json.writeStartObject();
                json.writeNumberProperty("from", log.from());
                json.writeName("entries");
                write(json, log.entries());
                json.writeEndObject();
            }
            case Voters voters -> write(json, voters.sets());
            case Map<?, ?> map -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    json.writeName(String.valueOf(field.getKey()));
                    write(json, field.getValue());
                }
                json.writeEndObject();
            }
            case Collection<?> elements -> {
                json.writeStartArray();
                for (Object element : elements) {
                    write(json, element);
                }
                json.writeEndArray();
            }
            case SerializableString formatted -> json.writeRawValue(formatted);
            case Convertible convertible -> write(json, convertible.asJson());
            case Record _ -> write(json, components(value));
            case null -> json.writeNull();
            default -> throw new IllegalArgumentException("cannot write a value of " + value.getClass() + " as JSON");
        }
    }

    /** The components of a record by name, in their order, without those that are null. */
    public static Map<String, Object> components(Object record) {
        Map<String, Object> components = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                Object value = component.getAccessor().invoke(record);
                if (value != null) {
                    components.put(component.getName(), value);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot read the components of " + record.getClass(), e);
            }
        }
        return components;
    }
}
