package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

class ZstandardIT {
    private static boolean restores(Compressor writer, Decompressor reader, int length) {
        var random = new Random(length);
        var text = new StringBuilder();
        while (text.length() < length)
            text.append("served request ").append(random.nextInt(1 << 20));
        byte[] content = text.toString().getBytes(StandardCharsets.US_ASCII);
        var frame = new byte[writer.maxCompressedLength(content.length)];
        int frameBytes = writer.compress(content, 0, content.length, frame, 0, frame.length);
        var restored = new byte[content.length];
        reader.decompress(frame, 0, frameBytes, restored, 0, restored.length);
        return Arrays.equals(content, restored);
    }

    /** Release 0.7.0 has only the Java codec. The largest size exceeds its window. */
    @ParameterizedTest
    @ValueSource(ints = {64, 100_000, 3 << 20, 10 << 20})
    void eachCodecReadsTheFramesOfTheOther(int length) {
        assertThat(Zstandard.IS_NATIVE).isTrue();
        assertThat(restores(Zstandard.compressor(), new ZstdJavaDecompressor(), length)).isTrue();
        assertThat(restores(new ZstdJavaCompressor(), Zstandard.decompressor(), length)).isTrue();
    }

    @Test
    void theLibraryLeavesNoFileBehind(@TempDir Path temporary) throws Exception {
        assertThat(runProcess("-Djava.io.tmpdir=" + temporary))
                .contains("native: true, restores: true");
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-Djava.io.tmpdir=/dev/null", "-Dio.airlift.compress.v3.disable-native"})
    void theJavaCodecReplacesALibraryThatCannotBeLoaded(String option) throws Exception {
        assertThat(runProcess(option)).contains("native: false, restores: true");
    }

    private static String runProcess(String option) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                option,
                                "-cp",
                                System.getProperty("java.class.path"),
                                ZstandardIT.class.getName())
                        .redirectErrorStream(true)
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    /** Ends without shutdown hooks, as a killed process does. */
    public static void main(String[] args) {
        boolean restores = restores(Zstandard.compressor(), Zstandard.decompressor(), 1_000);
        System.out.println("native: " + Zstandard.IS_NATIVE + ", restores: " + restores);
        Runtime.getRuntime().halt(0);
    }
}
