package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.lucene.document.Field;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.ReaderManager;
import org.apache.lucene.index.Term;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class LargeWriteDirectoryTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void supersededDocValuesAreUnmapped(@TempDir Path path) throws IOException {
        try (var directory = new LargeWriteDirectory(path);
                var writer = new IndexWriter(directory, new IndexWriterConfig());
                var readers = new ReaderManager(writer)) {
            writer.addDocument(
                    List.of(
                            new StringField("id", "a", Field.Store.NO),
                            new NumericDocValuesField("value", 0)));
            for (int value = 1; value <= 6; value++) {
                writer.updateNumericDocValue(new Term("id", "a"), "value", value);
                readers.maybeRefreshBlocking();
            }

            String prefix = path.toRealPath() + "/";
            assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                    .filteredOn(line -> line.contains(prefix))
                    .anyMatch(line -> line.endsWith(".dvd"))
                    .noneMatch(line -> line.endsWith("(deleted)"));
        }
    }
}
