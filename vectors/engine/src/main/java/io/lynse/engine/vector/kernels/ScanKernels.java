package io.lynse.engine.vector.kernels;

import io.lynse.model.row.ElementType;

/**
 * The available kernel implementations. The constants are thread-safe, but the kernels that they
 * create are not.
 */
public enum ScanKernels {
    /** Uses the JDK's Vector API. */
    SIMD {
        @Override
        public ScanKernel newKernel(ElementType rows) {
            return rows == ElementType.FLOAT16 ? new HalfKernel() : new SimdKernel();
        }
    },
    /** Uses Lucene's functions, one row and query at a time. */
    STOCK {
        @Override
        public ScanKernel newKernel(ElementType rows) {
            return new PlainKernel(rows);
        }
    };

    /** Returns the fastest implementation that this JVM supports. */
    public static ScanKernels best() {
        return isVectorApiCompiled() ? SIMD : STOCK;
    }

    /**
     * Returns whether the Vector API module and the C2 compiler are both available. Without C2,
     * every vector is boxed: a scan of 5,000 x 384 took 101 ms, compared with 2 to 4 ms for
     * Lucene's functions.
     */
    static boolean isVectorApiCompiled() {
        boolean hasC2 = !System.getProperty("java.vm.info", "").contains("emulated-client");
        return hasC2 && ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent();
    }

    /**
     * Creates a kernel for use by one thread.
     *
     * @param rows the element type of the rows to scan
     */
    public abstract ScanKernel newKernel(ElementType rows);
}
