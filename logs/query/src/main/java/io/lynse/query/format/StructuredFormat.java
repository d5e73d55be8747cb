package io.lynse.query.format;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.model.LogEvent;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BiConsumer;

/** The formats that are read by the same code as during ingestion. */
public enum StructuredFormat implements LogFormat {
    /** A JSON object. Nested names are joined with dots, and an array is JSON text. */
    JSON,
    /** Pairs of {@code key=value} anywhere in a line. Every value is a string. */
    PAIRS,
    /** A line of Docker's json-file driver, without the line break that ends {@code log}. */
    DOCKER;

    @Override
    public List<String> fields() {
        return List.of();
    }

    @Override
    public boolean hasOtherFields() {
        return true;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var event = new LogEvent().reset(bytes, 0, bytes.length);
        if (this == PAIRS) FieldExtractor.logfmt(bytes, 0, bytes.length, event);
        else FieldExtractor.json(bytes, 0, bytes.length, event);
        for (int i = 0; i < event.fieldCount(); i++) {
            String name = event.field(i).name();
            Object value = event.field(i).value();
            if (this == DOCKER && name.equals("log") && value instanceof String line)
                value = withoutLineBreaks(line);
            fields.accept(name, value);
        }
    }

    private static String withoutLineBreaks(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\n') end--;
        return line.substring(0, end);
    }
}
