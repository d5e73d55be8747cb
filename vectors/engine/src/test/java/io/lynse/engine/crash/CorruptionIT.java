package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Changes one byte of a data directory or truncates one file, {@value #CORRUPTIONS} times across
 * every kind of file, including the last acknowledged record and the graph. One of these outcomes
 * must follow:
 *
 * <ul>
 *   <li>The engine opens with all data.
 *   <li>One collection is unavailable with an error that names its directory. The others have all
 *       data and accept writes.
 *   <li>The engine is quarantined or fails to open, with an error that names the file.
 * </ul>
 *
 * The engine must never hang, exceed a 96 MiB heap, or return rows that differ from those written.
 *
 * <p>{@code -Dlynse.test.corruptions=N} runs N corruptions, starting at number {@code
 * -Dlynse.test.first-corruption=FIRST} (default 0). The file kinds rotate, so any N covers them
 * evenly.
 */
class CorruptionIT {

    private static final int CORRUPTIONS = 32; // One for each kind of file.
    private static final int HEAP_MIB = 96;

    @TempDir Path temporary;

    @Test
    void corruptionIsRepairedOrReported() throws IOException, InterruptedException {
        int corruptions = Integer.getInteger("lynse.test.corruptions", CORRUPTIONS);
        Process child =
                ChildJvm.start(
                        CorruptionChild.class,
                        HEAP_MIB,
                        temporary.toString(),
                        Integer.toString(corruptions),
                        Integer.getInteger("lynse.test.first-corruption", 0).toString());
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor())
                .as(
                        output.lines()
                                .filter(line -> !line.startsWith("\tat "))
                                .reduce("", (a, b) -> a + "\n" + b))
                .isZero();
        System.out.println(
                output.lines()
                        .filter(line -> line.matches("[\\w.]+: .*"))
                        .reduce("", (a, b) -> a + "\n" + b));
        assertThat(
                        output.lines()
                                .filter(line -> line.startsWith("kinds: "))
                                .findFirst()
                                .orElseThrow())
                .contains(
                        "wal",
                        "catalog",
                        "node.id",
                        "lynse.lock",
                        "segments_N",
                        "si",
                        "cfs",
                        "cfe",
                        "fnm",
                        "tim",
                        "tip",
                        "tmd",
                        "doc",
                        "dvd",
                        "dvm",
                        "vec",
                        "vem",
                        "vex",
                        "liv",
                        "half.vec",
                        "half.vemf",
                        "half.vem",
                        "half.vex");
    }
}
