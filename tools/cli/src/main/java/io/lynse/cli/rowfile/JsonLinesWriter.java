package io.lynse.cli.rowfile;

import io.lynse.cli.client.TerminalText;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;

/** Writes each row as {@code {"id": ..., "vector": [...], "fields": {...}}}. */
public final class JsonLinesWriter implements RowWriter {

    private final OutputStream out;

    public JsonLinesWriter(OutputStream out) {
        this.out = out;
    }

    /** Returns the row as one line that is safe to print. Absent parts are omitted. */
    public static String line(FileRow row) {
        var object = new LinkedHashMap<String, Object>();
        if (row.id() != null) object.put("id", RowValues.valueOf(row.id()));
        if (row.vector().length > 0) object.put("vector", row.vector());
        if (row.fields() != null) object.put("fields", row.fields().toMap());
        return TerminalText.escape(RowValues.JSON.writeValueAsString(object));
    }

    @Override
    public void write(FileRow row) throws IOException {
        out.write((line(row) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void finish() throws IOException {
        out.flush();
    }

    @Override
    public void close() {}
}
