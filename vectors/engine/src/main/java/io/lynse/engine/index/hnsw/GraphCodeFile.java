package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.SinglePassInput;
import io.lynse.engine.index.graph.CalibratedCodes;
import io.lynse.engine.index.graph.GraphCodes;
import io.lynse.model.index.Metric;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.store.ByteBuffersDataOutput;
import org.apache.lucene.store.ChecksumIndexInput;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;

/**
 * The stored codes and beam factor of one graph segment, which spare a restart two passes over the
 * rows. The file is only a cache: it is not fsynced, and it is computed again if it is missing,
 * corrupt, of an unsupported version or of another segment.
 *
 * <pre>
 * SEGMENT.codes  Lucene's index header: "LynseGraphCodes", version, segment id, byte order
 *                {@link CalibratedCodes}
 *                Lucene's footer, with a CRC-32 of the file
 * </pre>
 */
record GraphCodeFile(
        SidecarDirectory directory, SegmentInfo segment, int dimension, Metric metric) {

    private static final Logger log = LoggerFactory.getLogger(GraphCodeFile.class);

    private static final String CODEC = "LynseGraphCodes";
    private static final int VERSION = CalibratedCodes.VERSION;
    private static final String BYTE_ORDER = ByteOrder.nativeOrder().toString();

    /** Returns the file of a segment, which may not exist, or null if its codes are not stored. */
    static @Nullable GraphCodeFile of(LeafReader reader, int dimension, Metric metric) {
        if (!(reader instanceof SegmentReader segment)) return null;
        long bytes = GraphCodes.bytes(segment.maxDoc(), dimension);
        for (Directory layer = segment.directory();
                layer instanceof FilterDirectory filter;
                layer = filter.getDelegate()) {
            if (layer instanceof SidecarDirectory codes && codes.isWorthStoring(bytes)) {
                return new GraphCodeFile(codes, segment.getSegmentInfo().info, dimension, metric);
            }
        }
        return null;
    }

    /** Returns the verified codes, which the caller must close, or null if the file is unusable. */
    @Nullable CalibratedCodes tryRead() {
        CalibratedCodes read = null;
        try (ChecksumIndexInput in = SinglePassInput.open(directory, name())) {
            // Parsing the header would allocate memory according to an unverified length.
            byte[] expected = header(VERSION);
            var actual = new byte[expected.length];
            in.readBytes(actual, 0, actual.length);
            boolean isVersion1 = Arrays.equals(actual, header(1));
            if (!isVersion1 && !Arrays.equals(actual, expected))
                throw new CorruptIndexException(
                        "the header is not of this version and segment", in);
            read = CalibratedCodes.readFrom(in, segment.maxDoc(), dimension, metric);
            CodecUtil.checkFooter(in);
            // Version 1 has the same codes, but near copies could widen its beam without need.
            if (isVersion1 && read.isWidened(segment.maxDoc()))
                throw new IOException("the beam factor is from an earlier calibration");
            return read;
        } catch (NoSuchFileException | AlreadyClosedException absent) {
            return null;
        } catch (IOException | InternalError unusable) {
            // A failed read of a mapped file is an InternalError.
            if (read != null) read.codes().close();
            log.atInfo()
                    .addKeyValue("reason", unusable.toString())
                    .log("stored graph codes are unusable; computing them again");
            return null;
        }
    }

    /** Replaces the file, unless the disk is low on space. Failures are only logged. */
    void tryWrite(CalibratedCodes codes) {
        try {
            directory.deleteCodes(segment.name);
            if (!directory.hasSpaceFor(GraphCodes.bytes(segment.maxDoc(), dimension)))
                throw new IOException("the disk is low on space");
            try (IndexOutput out = directory.createOutput(name(), IOContext.DEFAULT)) {
                byte[] header = header(VERSION);
                out.writeBytes(header, header.length);
                codes.writeTo(out);
                CodecUtil.writeFooter(out);
            }
            directory.deleteOrphans(); // A merge may have replaced the segment during the load.
        } catch (AlreadyClosedException closed) {
            log.atDebug()
                    .addKeyValue("file", name())
                    .log("collection closed while storing graph codes");
        } catch (IOException failure) {
            directory.deleteCodes(segment.name);
            log.atWarn()
                    .addKeyValue("file", name())
                    .addKeyValue("reason", failure.toString())
                    .log("failed to store graph codes; the next start computes them again");
        }
    }

    private byte[] header(int version) throws IOException {
        var header = new ByteBuffersDataOutput();
        CodecUtil.writeIndexHeader(header, CODEC, version, segment.getId(), BYTE_ORDER);
        return header.toArrayCopy();
    }

    private String name() {
        return segment.name + SidecarDirectory.SUFFIX;
    }
}
