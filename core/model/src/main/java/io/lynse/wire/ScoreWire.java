package io.lynse.wire;

import com.google.protobuf.ByteString;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.formula.Formula;
import io.lynse.model.formula.FormulaSyntax;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.FormulaScorer;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.Scorer;
import io.lynse.model.score.VectorScorer;
import io.lynse.model.search.Query;
import io.lynse.wire.v1.ScoreRowsRequest;
import io.lynse.wire.v1.ScorerSpec;
import io.lynse.wire.v1.ScorerVector;
import io.lynse.wire.v1.ScorerWeights;
import io.lynse.wire.v1.VectorScorerSpec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;

/** Converts scoring requests to and from protobuf messages. */
public final class ScoreWire {

    private ScoreWire() {}

    /** Returns the message without its fence. */
    public static ScoreRowsRequest.Builder request(CollectionId collection, ScoreRequest request) {
        // An older coordinator sends a beam of 0, and expects an exact result.
        int beam = request.exact() ? 0 : Math.min(request.beam(), Integer.MAX_VALUE - 1) + 1;
        var options = new Query.Options(request.k(), request.withFields(), beam);
        var out =
                ScoreRowsRequest.newBuilder()
                        .setOptions(Wire.options(collection, options.where(request.where())))
                        .setScorer(scorer(request.scorer()));
        Candidates candidates = request.candidates();
        if (candidates != null) {
            out.setCandidates(Wire.ids(candidates.ids()));
            for (float[] scores : candidates.priorScores()) out.addPriorScores(Wire.vector(scores));
        }
        return out;
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if the message is malformed, or has an unknown scorer
     */
    public static ScoreRequest request(ScoreRowsRequest message) {
        Query.Options options = Wire.options(message.getOptions());
        return new ScoreRequest(
                scorer(message.getScorer()),
                options.where(),
                message.hasCandidates()
                        ? new Candidates(
                                Wire.ids(message.getCandidates()),
                                message.getPriorScoresList().stream().map(Wire::vector).toList())
                        : null,
                options.k(),
                options.withFields(),
                options.beam() == 0,
                Math.max(0, options.beam() - 1));
    }

    private static ScorerSpec.Builder scorer(Scorer scorer) {
        var out = ScorerSpec.newBuilder();
        return switch (scorer) {
            case VectorScorer vectors -> out.setVectors(vectorScorer(vectors));
            case FormulaScorer(Formula formula) ->
                    out.setFormula(ByteString.copyFrom(FormulaSyntax.encode(formula).encoded()));
            case Scorer.Shuffle(long seed) -> out.setShuffleSeed(seed);
        };
    }

    private static Scorer scorer(ScorerSpec message) {
        return switch (message.getKindCase()) {
            case VECTORS -> vectorScorer(message.getVectors());
            case FORMULA ->
                    new FormulaScorer(
                            FormulaSyntax.decode(
                                    Fields.checked(message.getFormula().toByteArray())));
            case SHUFFLE_SEED -> new Scorer.Shuffle(message.getShuffleSeed());
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown kind of scorer");
        };
    }

    private static VectorScorerSpec.Builder vectorScorer(VectorScorer scorer) {
        var out = VectorScorerSpec.newBuilder().setMetric(scorer.metric().name());
        if (scorer.field() != null) out.setField(scorer.field());
        for (QueryVector vector : scorer.vectors()) out.addVectors(vector(vector));
        return switch (scorer.objective()) {
            case Objective.Nearest _ -> out.setNearest(true);
            case Objective.ReverseNearest _ -> out.setReverseNearest(true);
            case Objective.BestScore(int positives) -> out.setBestScorePositives(positives);
            case Objective.WeightedSum sum ->
                    out.setWeightedSum(ScorerWeights.newBuilder().addAllValues(sum.weights()));
            case Objective.Discover _ -> out.setDiscover(true);
            case Objective.Context _ -> out.setContext(true);
        };
    }

    private static VectorScorer vectorScorer(VectorScorerSpec message) {
        Objective objective =
                switch (message.getObjectiveCase()) {
                    case NEAREST -> new Objective.Nearest();
                    case REVERSE_NEAREST -> new Objective.ReverseNearest();
                    case BEST_SCORE_POSITIVES ->
                            new Objective.BestScore(message.getBestScorePositives());
                    case WEIGHTED_SUM ->
                            new Objective.WeightedSum(message.getWeightedSum().getValuesList());
                    case DISCOVER -> new Objective.Discover();
                    case CONTEXT -> new Objective.Context();
                    case OBJECTIVE_NOT_SET ->
                            throw new IllegalArgumentException("unknown objective of a scorer");
                };
        return new VectorScorer(
                message.hasField() ? message.getField() : null,
                Metric.valueOf(message.getMetric()),
                message.getVectorsList().stream().map(ScoreWire::vector).toList(),
                objective);
    }

    private static ScorerVector.Builder vector(QueryVector vector) {
        var out = ScorerVector.newBuilder();
        return switch (vector) {
            case QueryVector.Dense(float[] values) -> out.setValues(Wire.vector(values));
            case QueryVector.Sparse(SparseVector sparse) -> {
                ByteBuffer indices = allocate((long) sparse.size() * Integer.BYTES);
                var values = new float[sparse.size()];
                for (int i = 0; i < values.length; i++) {
                    indices.putInt((int) sparse.index(i));
                    values[i] = sparse.value(i);
                }
                yield out.setValues(Wire.vector(values))
                        .setSparseIndices(ByteString.copyFrom(indices.flip()));
            }
            case QueryVector.Multi(Vectors matrix) -> {
                ByteBuffer values = allocate(vector.bytes());
                for (int row = 0; row < matrix.count(); row++) {
                    for (float value : matrix.row(row)) values.putFloat(value);
                }
                yield out.setValues(ByteString.copyFrom(values.flip()))
                        .setMultivectorDimension(matrix.dimension());
            }
        };
    }

    private static QueryVector vector(ScorerVector message) {
        ByteString values = message.getValues();
        return switch (message.getShapeCase()) {
            case SHAPE_NOT_SET -> new QueryVector.Dense(Wire.vector(values));
            case SPARSE_INDICES -> {
                IntBuffer encoded =
                        message.getSparseIndices()
                                .asReadOnlyByteBuffer()
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .asIntBuffer();
                var indices = new long[encoded.remaining()];
                for (int i = 0; i < indices.length; i++)
                    indices[i] = Integer.toUnsignedLong(encoded.get());
                yield new QueryVector.Sparse(
                        SparseVector.keepingZeros(indices, Wire.vector(values)));
            }
            case MULTIVECTOR_DIMENSION -> {
                int dimension = message.getMultivectorDimension();
                yield new QueryVector.Multi(
                        new Vectors(
                                values.size() / Float.BYTES / Math.max(1, dimension),
                                dimension,
                                ElementType.FLOAT32,
                                values.asReadOnlyByteBuffer()));
            }
        };
    }

    private static ByteBuffer allocate(long bytes) {
        return ByteBuffer.allocate(Math.toIntExact(bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }
}
