package io.lynse.cli.transfer;

import io.lynse.cli.rowfile.TextFile;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.Locale;

/** The formats of imported and exported files. */
enum FileFormat {
    JSONL,
    CSV,
    NPY;

    static boolean isGzipName(String name) {
        return name.toLowerCase(Locale.ROOT).endsWith(".gz");
    }

    /** Returns the format that the extension indicates, or null. */
    static @Nullable FileFormat ofName(String name) {
        String plain = isGzipName(name) ? name.substring(0, name.length() - 3) : name;
        return switch (plain.substring(Math.max(0, plain.lastIndexOf('.')))
                .toLowerCase(Locale.ROOT)) {
            case ".jsonl", ".ndjson", ".json" -> JSONL;
            case ".csv", ".tsv" -> CSV;
            case ".npy" -> NPY;
            default -> null;
        };
    }

    /** Tells JSON from CSV by the first characters. */
    static FileFormat ofContent(TextFile text) throws IOException {
        try (BufferedReader in = text.open()) {
            char[] start = new char[4096];
            String head = new String(start, 0, Math.max(0, in.read(start)));
            return head.matches("(?s)\\s*+\\[?\\s*+\\{.*") ? JSONL : CSV;
        }
    }
}
