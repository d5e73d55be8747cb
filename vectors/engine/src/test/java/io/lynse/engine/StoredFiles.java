package io.lynse.engine;

import io.lynse.engine.derived.container.IndexContainer;
import io.lynse.engine.derived.container.IndexSection;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.ByteArrayDataInput;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.MMapDirectory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Inspects the files in the directory of one collection. */
public final class StoredFiles {

    private StoredFiles() {}

    /** Returns the label of each stored inverted index. */
    public static List<List<String>> indexLabels(Path collection) throws IOException {
        var labels = new ArrayList<List<String>>();
        for (Path file : list(collection, "\\w+\\.index")) {
            // Loading may delete a file, so it gets a copy.
            Path copy = Files.createTempFile("labels", ".index");
            try (var container = new IndexContainer(copy, _ -> {})) {
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                container.load().forEach(section -> labels.add(section.label()));
            } finally {
                Files.deleteIfExists(copy);
            }
        }
        return labels;
    }

    /** Replaces an index file with one file per index, in the format of release 0.6.0. */
    public static void splitIntoLegacyFiles(Path file) throws IOException {
        int trailerBytes = 32;
        try (var container = new IndexContainer(file, _ -> {});
                var directory = new MMapDirectory(file.getParent())) {
            List<IndexSection> sections = container.load();
            container.map();
            for (IndexSection section : sections) {
                var bytes = new byte[(int) section.length()];
                section.copy(0, bytes, bytes.length);
                String name =
                        file.getFileName()
                                .toString()
                                .replace(".", ".%032x.".formatted(sections.indexOf(section)));
                try (IndexOutput out = directory.createOutput(name, IOContext.DEFAULT)) {
                    out.writeBytes(bytes, bytes.length - trailerBytes);
                    for (String text : section.label()) {
                        out.writeInt(text.length());
                        out.writeBytes(text.getBytes(StandardCharsets.UTF_16LE), 2 * text.length());
                    }
                    out.writeBytes(bytes, bytes.length - trailerBytes, trailerBytes);
                    out.writeInt((int) out.getChecksum());
                }
            }
            container.delete();
        }
    }

    /** A file within a compound file. */
    public record Entry(Path file, String name, long offset, long length) {}

    /** Returns the vectors of the first compound segment. */
    public static Entry compoundVectors(Path collection) throws IOException {
        Path file = list(collection, ".*\\.cfs").getFirst();
        var in =
                new ByteArrayDataInput(
                        Files.readAllBytes(Path.of(file.toString().replace(".cfs", ".cfe"))));
        in.skipBytes(CodecUtil.indexHeaderLength("Lucene90CompoundEntries", ""));
        for (int left = in.readVInt(); left > 0; left--) {
            var entry = new Entry(file, in.readString(), in.readLong(), in.readLong());
            if (entry.name.endsWith(".vec")) return entry;
        }
        throw new AssertionError(file + " has no vectors");
    }

    /** Returns the files whose names match a regular expression. */
    public static List<Path> list(Path collection, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(collection)) {
            return files.filter(file -> file.getFileName().toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }
}
