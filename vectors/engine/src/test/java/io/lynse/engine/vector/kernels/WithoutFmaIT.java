package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.crash.ChildJvm;
import io.lynse.model.row.ElementType;

import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that the kernels avoid fused multiply-add on a CPU that lacks it, and that their error
 * bounds still hold.
 */
class WithoutFmaIT {

    /** The name {@code fma} in a constant pool: tag 1, length 3, text. */
    private static final String FMA_CONSTANT = "\1\0\3fma";

    @Test
    void onlyMultiplyAddCallsFma() throws IOException, URISyntaxException {
        Path classes =
                Path.of(
                        MultiplyAdd.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        var callers = new ArrayList<String>();
        try (FileSystem jar =
                        Files.isDirectory(classes) ? null : FileSystems.newFileSystem(classes);
                Stream<Path> files = Files.walk(jar == null ? classes : jar.getPath("/"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (content.contains(FMA_CONSTANT)) callers.add(file.getFileName().toString());
            }
        }
        assertThat(callers).containsExactly("MultiplyAdd.class");
    }

    @Test
    void kernelsRoundTheProductAndStayWithinTheirBounds() throws IOException, InterruptedException {
        Process child = ChildJvm.start(List.of("-XX:-UseFMA"), WithoutFmaIT.class, 256);
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) {
        ChildJvm.runWithTimeout(
                Duration.ofMinutes(10),
                () -> {
                    // (1 + e)(1 - e) - 1 is -e^2 if fused, and 0 if the product is rounded.
                    FloatVector floats = FloatVector.broadcast(Lanes.FLOATS, 1);
                    assertThat(
                                    MultiplyAdd.of(
                                                    floats.add(0x1p-20f),
                                                    floats.sub(0x1p-20f),
                                                    floats.neg())
                                            .lane(0))
                            .isZero();
                    DoubleVector doubles = DoubleVector.broadcast(Lanes.DOUBLES, 1);
                    assertThat(
                                    MultiplyAdd.of(
                                                    doubles.add(0x1p-40),
                                                    doubles.sub(0x1p-40),
                                                    doubles.neg())
                                            .lane(0))
                            .isZero();
                    for (int dimension : new int[] {1, 17, 64, 384, 1000}) {
                        for (ElementType elements : ElementType.values()) {
                            new ScanKernelTest()
                                    .bothKernelsStayWithinTheErrorBound(dimension, elements);
                            new ScanKernelTest()
                                    .equalRowsGetEqualResultsAtAnyPosition(dimension, elements);
                        }
                    }
                });
    }
}
