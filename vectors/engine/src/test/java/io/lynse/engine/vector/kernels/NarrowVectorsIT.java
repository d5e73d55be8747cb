package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.crash.ChildJvm;
import io.lynse.model.row.ElementType;

import jdk.incubator.vector.VectorShape;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.support.ReflectionSupport;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Runs the tests of the kernels in a JVM with 128-bit vectors, the width of ARM's NEON. */
class NarrowVectorsIT {

    @Test
    void theKernelsAreCorrectWith128BitVectors() throws IOException, InterruptedException {
        Process child =
                ChildJvm.start(List.of("-ea", "-XX:MaxVectorSize=16"), NarrowVectorsIT.class, 256);
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) throws ClassNotFoundException {
        List<Class<?>> classes =
                List.of(
                        DotKernelsTest.class,
                        Class.forName("io.lynse.engine.vector.codes.BlockKernelTest"),
                        Class.forName("io.lynse.engine.vector.graph.scoring.CodeKernelTest"));
        ChildJvm.runWithTimeout(
                Duration.ofMinutes(10),
                () -> {
                    assertThat(VectorShape.preferredShape().vectorBitSize()).isEqualTo(128);
                    assertThat(Lanes.GROUP_ROWS).isEqualTo(8);
                    classes.forEach(NarrowVectorsIT::runAll);
                    runScanTests();
                });
    }

    /** Runs a class whose tests have no parameter, or one from a list of integers. */
    private static void runAll(Class<?> tests) {
        Object instance = ReflectionSupport.newInstance(tests);
        for (Method method : tests.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Test.class)) {
                ReflectionSupport.invokeMethod(method, instance);
            } else if (method.isAnnotationPresent(ParameterizedTest.class)) {
                int[] values =
                        Objects.requireNonNull(
                                        method.getAnnotation(ValueSource.class), method::toString)
                                .ints();
                assertThat(values).isNotEmpty();
                for (int value : values) ReflectionSupport.invokeMethod(method, instance, value);
            }
        }
    }

    private static void runScanTests() {
        var scans = new ScanKernelTest();
        scans.usesVectorApiWhenAvailable();
        FlatScannerPropertyTest.startThreads();
        for (ElementType elements : ElementType.values()) {
            for (int dimension : ScanKernelTest.dimensions().toList()) {
                scans.bothKernelsStayWithinTheErrorBound(dimension, elements);
                scans.equalRowsGetEqualResultsAtAnyPosition(dimension, elements);
            }
        }
        for (Shape shape : Shape.values()) {
            new ScoreBoundPropertyTest().everyExactScoreLiesWithinItsBounds(shape);
            new FlatScannerPropertyTest()
                    .matchesBruteForce(shape, ElementType.FLOAT32, Long.getLong("lynse.seed", 1));
        }
    }
}
