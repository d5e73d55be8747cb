package io.lynse.qdrant.server;

import io.lynse.analysis.Bm25Encoder;
import io.lynse.compute.TimeSlice;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.text.Embedder.Purpose;
import io.lynse.qdrant.model.Call;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.Document;

import java.util.Map;

/**
 * Computes the sparse vectors of the {@code Qdrant/bm25} documents of one request. The work stays
 * on the request's thread, so that a write does not wait for queries. Not thread-safe.
 */
final class Bm25Documents {
    private static final int STEPS_PER_CHECK = 1 << 16;
    private static final int STEPS_PER_DOCUMENT = 256;
    private static final int STEPS_PER_OPTION_BYTE = 16;

    /** A component is held in the request, in the planned write and in its encoding. */
    private static final int COMPONENT_BYTES = 32;

    private final Purpose purpose;
    private final Call call;
    private final TimeSlice slice = TimeSlice.forBody(System::nanoTime);
    private long stepsUntilCheck;

    // The documents of a request usually have the same options.
    private Map<String, Value> options = Map.of();
    private Bm25Encoder encoder = Bm25Options.encoder(options);

    Bm25Documents(Purpose purpose, Call call) {
        this.purpose = purpose;
        this.call = call;
    }

    static boolean accepts(Document document) {
        return document.getModel().equalsIgnoreCase("qdrant/bm25")
                || document.getModel().equalsIgnoreCase("bm25");
    }

    Points.SparseVector encode(Document document) {
        spend(STEPS_PER_DOCUMENT);
        for (Value option : document.getOptionsMap().values())
            spend((long) STEPS_PER_OPTION_BYTE * option.getSerializedSize());
        if (!document.getOptionsMap().equals(options)) {
            encoder = Bm25Options.encoder(document.getOptionsMap());
            options = document.getOptionsMap();
        }
        SparseVector vector =
                purpose == Purpose.QUERY
                        ? encoder.query(document.getText(), call.memory(), this::spend)
                        : encoder.document(document.getText(), call.memory(), this::spend);
        call.memory().countHeap((long) COMPONENT_BYTES * vector.size());
        var message = Points.SparseVector.newBuilder();
        for (int i = 0; i < vector.size(); i++)
            message.addIndices((int) vector.index(i)).addValues(vector.value(i));
        return message.build();
    }

    private void spend(long steps) {
        stepsUntilCheck -= steps;
        if (stepsUntilCheck >= 0) return;
        stepsUntilCheck = STEPS_PER_CHECK;
        slice.pauseIfExpired();
        if (call.deadline().passed()) {
            throw new LynseException(
                    new LynseError.DeadlineExceeded(
                            "computing BM25 vectors timed out, and nothing was written: send less"
                                    + " text or increase the timeout"));
        }
    }
}
