package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

class TextBenchIT {
    @TempDir Path directory;

    @Test
    void searchesTheGivenCorpus() throws IOException {
        Path corpus = Files.writeString(directory.resolve("corpus"), "red apple\nblue fox\n");
        Path queries = Files.writeString(directory.resolve("queries"), "apple\n");
        var output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            assertThat(BenchMain.run("text", "--corpus=" + corpus, "--queries=" + queries))
                    .isZero();
        } finally {
            System.setOut(original);
        }
        JsonNode results =
                new JsonMapper()
                        .readTree(
                                output.toString(StandardCharsets.UTF_8).lines().toList().getLast());
        assertThat(results.path("documents").asInt()).isEqualTo(2);
        // The only hit has the average length, so its score is the idf.
        assertThat(results.path("score_sum").asDouble()).isCloseTo(Math.log(2), within(1e-6));
    }

    @Test
    void failsIfTheCorpusIsMissing() {
        assertThat(BenchMain.run("text", "--corpus=" + directory.resolve("missing"))).isOne();
    }
}
