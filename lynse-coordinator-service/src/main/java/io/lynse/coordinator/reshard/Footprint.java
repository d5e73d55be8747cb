package io.lynse.coordinator.reshard;

import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

import java.util.EnumMap;
import java.util.Map;

/**
 * Estimates what one replica of a whole collection takes. The sizes per row are those of
 * docs/operations/memory.md and docs/guides/index-modes.md.
 */
final class Footprint {
    /** A merge or a graph build writes a second copy of the rows before it deletes the first. */
    private static final int DISK_FACTOR = 2;

    private static final int DEFAULT_M = 16;
    private static final int GRAPH_HEAP_BYTES = 1;
    private static final int SIGN_DIMENSION_MIN = 256;

    private Footprint() {}

    /**
     * Returns the bytes of each resource that the collection needs. Every row is assumed to have a
     * vector in each named field.
     *
     * @param storedBytes the size of the collection's files, which lack the rows of the memtable
     */
    static Map<Resource, Long> of(CollectionImage collection, long rows, long storedBytes) {
        int dimension = collection.dimension();
        long vectorBytes = rows * dimension * collection.elementType().bytes();
        var bytes = new EnumMap<Resource, Long>(Resource.class);
        bytes.put(Resource.DISK, DISK_FACTOR * Math.max(storedBytes, vectorBytes));
        IndexMode mode = collection.indexMode();
        if (mode != null)
            addIndex(bytes, rows, dimension, mode, OutgoingEntry.indexParameters(collection, mode));
        for (VectorField field : collection.vectorFields()) {
            if (field.multivector()) continue;
            addIndex(bytes, rows, field.dimension(), field.indexMode(), field.parameters());
            if (field.indexMode().usesGraph() && !hasGraphCodes(field.indexMode()))
                bytes.merge(
                        Resource.GRAPH_MEMORY, rows * field.dimension() * Float.BYTES, Long::sum);
        }
        bytes.values().removeIf(needed -> needed == 0);
        return bytes;
    }

    private static void addIndex(
            Map<Resource, Long> bytes,
            long rows,
            int dimension,
            IndexMode mode,
            IndexParameters parameters) {
        bytes.merge(Resource.DISK, rows * codeBytes(mode, dimension), Long::sum);
        bytes.merge(Resource.CODE_INDEX_MEMORY, rows * codeHeapBytes(mode, dimension), Long::sum);
        if (!mode.usesGraph()) return;
        boolean usesSigns =
                dimension >= SIGN_DIMENSION_MIN
                        && parameters.intValue(IndexParameter.ON_DISK, 0) == 1;
        long codes =
                hasGraphCodes(mode) ? Math.ceilDiv(dimension, 64) * (usesSigns ? 8L : 64L) + 32 : 0;
        bytes.merge(Resource.GRAPH_MEMORY, rows * (codes + linkBytes(parameters)), Long::sum);
        bytes.merge(Resource.GRAPH_HEAP, rows * GRAPH_HEAP_BYTES, Long::sum);
    }

    private static boolean hasGraphCodes(IndexMode mode) {
        Metric metric = mode.metric();
        return metric == Metric.IP || metric == Metric.L2 || metric == Metric.COSINE;
    }

    private static long linkBytes(IndexParameters parameters) {
        return 8L * parameters.intValue(IndexParameter.M, DEFAULT_M) + 4;
    }

    /**
     * Returns the heap of a build, which exceeds that of the index. Only packed bits are not
     * mapped.
     */
    private static long codeHeapBytes(IndexMode mode, int dimension) {
        if (!mode.usesCodes()) return 0;
        long bits = hasGraphCodes(mode) ? 0 : dimension / 8;
        if (mode.family() == IndexMode.Family.FLAT) return bits + 8;
        return bits + (mode.family() == IndexMode.Family.SPANN ? 44 : 32);
    }

    private static long codeBytes(IndexMode mode, int dimension) {
        if (!mode.usesCodes()) return 0;
        int size = mode.quantizationSize();
        long code =
                switch (mode.quantization()) {
                    case SQ8 -> dimension;
                    case NONE -> dimension / 2;
                    case RABITQ, BINARY -> dimension / 8;
                    case PQ -> size > 0 ? size : dimension / 16;
                    case POLARVEC -> dimension / (size == 1 ? 8 : size == 2 ? 4 : 2);
                };
        // SPANN stores a row near the border of a list in a second list.
        return (code + 20) * (mode.family() == IndexMode.Family.SPANN ? 2 : 1);
    }
}
