package io.lynse.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

class TextFileTest {

    private static final String TEXT = "root = /données/日本/😀\r\nport = 1\r\n";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "UTF-8,0",
        "UTF-8,1",
        "UTF-8,2",
        "UTF-16LE,0",
        "UTF-16LE,1",
        "UTF-16BE,0",
        "UTF-16BE,1",
        "UTF-32LE,1",
        "UTF-32BE,1"
    })
    void detectsTheEncoding(Charset charset, int byteOrderMarks) throws Exception {
        Path file = write(("\uFEFF".repeat(byteOrderMarks) + TEXT).getBytes(charset));
        assertThat(TextFile.read(file)).isEqualTo(TEXT);
        assertThat(TextFile.readLeniently(file)).isEqualTo(TEXT);
    }

    @Test
    void readsFilesShorterThanAByteOrderMark() throws Exception {
        assertThat(TextFile.read(write(new byte[0]))).isEmpty();
        assertThat(TextFile.read(write(new byte[] {'#'}))).isEqualTo("#");
    }

    @Test
    void reportsTheLineOfAnInvalidByteWithoutTheContent() throws Exception {
        Path file = write("api_key = secret\r\n# café\r\n".getBytes(ISO_8859_1));
        assertThatThrownBy(() -> TextFile.read(file))
                .hasMessageContainingAll(file.toString(), "not valid UTF-8", "line 2", "offset 23")
                .hasMessageNotContaining("secret");
        assertThat(TextFile.readLeniently(file)).startsWith("api_key = secret");
    }

    @Test
    void rejectsTruncatedUtf16() throws IOException {
        byte[] bytes = TEXT.getBytes(UTF_16LE);
        Path file = write(Arrays.copyOf(bytes, bytes.length - 1));
        assertThatThrownBy(() -> TextFile.read(file)).hasMessageContaining("not valid UTF-16LE");
    }

    @Test
    void rejectsUtf16AppendedToUtf8() throws IOException {
        Path file = write("port = 1\nh\0o\0s\0t\0".getBytes(ISO_8859_1));
        assertThatThrownBy(() -> TextFile.read(file))
                .hasMessageContaining("NUL character on line 2");
    }

    @Test
    void rejectsMissingAndOversizedFilesAndDirectories() throws IOException {
        assertThatThrownBy(() -> TextFile.read(directory.resolve("none")))
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> TextFile.read(directory))
                .hasMessageStartingWith(directory + " cannot be read");
        Path large = write(new byte[(16 << 20) + 1]);
        assertThatThrownBy(() -> TextFile.read(large)).hasMessageContaining("larger than 16 MiB");
    }

    private Path write(byte[] bytes) throws IOException {
        return Files.write(directory.resolve("file"), bytes);
    }
}
