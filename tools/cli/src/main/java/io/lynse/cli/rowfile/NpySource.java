package io.lynse.cli.rowfile;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the vectors of a NumPy array.
 *
 * @param companion has the id and the fields of each vector, in the same order
 */
public record NpySource(InputFile file, NpyHeader header, @Nullable RowSource companion)
        implements RowSource {

    public static NpySource of(InputFile file, @Nullable RowSource companion) throws IOException {
        try (InputStream in = file.read().bytes()) {
            return new NpySource(file, NpyHeader.read(in, file.name()), companion);
        }
    }

    @Override
    public RowReader open() throws IOException {
        var in = new BufferedInputStream(file.read().bytes(), 1 << 16);
        if (!NpyHeader.read(in, file.name()).equals(header)) {
            throw new RowFileException(file.name(), "the file changed during the import.");
        }
        return new ArrayRows(
                header.fortranOrder() ? TransposedArray.open(in, header, file.name()) : in,
                companion == null ? null : companion.open());
    }

    @Override
    public List<String> description() {
        var lines = new ArrayList<String>();
        lines.add(
                "%s: NumPy, float%d%s"
                        .formatted(
                                file.name(),
                                8 * header.elementBytes(),
                                header.elementBytes() == Double.BYTES
                                        ? ", rounded to float32"
                                        : ""));
        if (companion != null) lines.addAll(companion.description());
        return lines;
    }

    @Override
    public String locate(long position) {
        return file.name() + ", row index " + position;
    }

    private final class ArrayRows implements RowReader {

        private final InputStream in;
        private final @Nullable RowReader details;
        private final ByteBuffer buffer =
                ByteBuffer.allocate(header.dimension() * header.elementBytes())
                        .order(header.order());
        private long index;

        ArrayRows(InputStream in, @Nullable RowReader details) {
            this.in = in;
            this.details = details;
        }

        @Override
        public @Nullable FileRow read() throws IOException {
            FileRow detail = details == null ? null : details.read();
            if (details != null && (detail == null) != (index == header.rows())) {
                throw new RowFileException(
                        file.name(),
                        "the array has %d rows, but the companion file has %s. It needs one row per vector."
                                .formatted(header.rows(), detail == null ? index : "more"));
            }
            if (index == header.rows()) {
                if (in.read() < 0) return null;
                throw new RowFileException(
                        file.name(), "more data follows the array. Save one array per file.");
            }
            float[] vector = vector();
            return detail == null
                    ? new FileRow(index++, null, vector, null)
                    : new FileRow(index++, detail.id(), vector, detail.fields());
        }

        private float[] vector() throws IOException {
            if (in.readNBytes(buffer.array(), 0, buffer.capacity()) < buffer.capacity()) {
                throw new RowFileException(
                        locate(index),
                        "the file is truncated: its header declares %d rows. Copy the file again."
                                .formatted(header.rows()));
            }
            buffer.clear();
            float[] vector = new float[header.dimension()];
            for (int i = 0; i < vector.length; i++) {
                double value =
                        switch (header.elementBytes()) {
                            case Short.BYTES -> Float.float16ToFloat(buffer.getShort());
                            case Float.BYTES -> buffer.getFloat();
                            default -> buffer.getDouble();
                        };
                vector[i] = (float) value;
                if (!Float.isFinite(vector[i])) {
                    throw new RowFileException(
                            locate(index),
                            "component %d is %s, which is not a finite float32 number. Correct it, or remove the row."
                                    .formatted(i, value));
                }
            }
            return vector;
        }

        @Override
        public void close() throws IOException {
            try (in) {
                if (details != null) details.close();
            }
        }
    }
}
