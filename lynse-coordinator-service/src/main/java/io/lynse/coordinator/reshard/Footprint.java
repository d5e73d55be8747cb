package io.lynse.coordinator.reshard;

import io.lynse.coordinator.shardclient.OutgoingEntry;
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
 * docs/operations/vector-memory.md and docs/guides/index-modes.md.
 */
final class Footprint {
    /** A merge or a graph build writes a second copy of the rows before it deletes the first. */
    private static final int DISK_FACTOR = 2;

    private static final int DEFAULT_M = 16;
    private static final int UPPER_LEVEL_BYTES = 15;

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
        long codeBytesPerRow = 0;
        if (mode != null && mode.usesGraph()) {
            long codes = hasGraphCodes(mode) ? Math.ceilDiv(dimension, 64) * 64L + 32 : 0;
            long links = linkBytes(OutgoingEntry.indexParameters(collection, mode));
            bytes.put(Resource.GRAPH_MEMORY, rows * (codes + links));
            bytes.put(Resource.GRAPH_HEAP, rows * UPPER_LEVEL_BYTES);
        } else if (mode != null) {
            codeBytesPerRow = codeBytes(mode, dimension);
        }
        for (VectorField field : collection.vectorFields()) codeBytesPerRow += indexBytes(field);
        bytes.put(Resource.CODE_INDEX_MEMORY, rows * codeBytesPerRow);
        bytes.values().removeIf(needed -> needed == 0);
        return bytes;
    }

    private static long indexBytes(VectorField field) {
        IndexMode mode = field.indexMode();
        if (field.multivector()) return 0;
        if (!mode.usesGraph()) return codeBytes(mode, field.dimension());
        long vector = field.dimension() * (hasGraphCodes(mode) ? 1L : Float.BYTES);
        return vector + linkBytes(field.parameters()) + 32;
    }

    private static boolean hasGraphCodes(IndexMode mode) {
        Metric metric = mode.metric();
        return metric == Metric.IP || metric == Metric.L2 || metric == Metric.COSINE;
    }

    private static long linkBytes(IndexParameters parameters) {
        return 8L * parameters.intValue(IndexParameter.M, DEFAULT_M) + 4;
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
