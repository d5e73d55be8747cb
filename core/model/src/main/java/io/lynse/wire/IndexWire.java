package io.lynse.wire;

import com.google.protobuf.Descriptors.FieldDescriptor;

import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionPart.IndexPhase;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.IndexSummary;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.IndexDescription;
import io.lynse.wire.v1.IndexProgress;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the parameters and the state of indexes to and from protobuf messages. */
public final class IndexWire {

    /** The text that is the only report of a node up to release 0.6.0. */
    private static final Pattern LEGACY_STATE =
            Pattern.compile(
                    "(?<phase>exact|building|ready)(?:, (?:scanning"
                        + " (?<scanned>\\d+)|(?<indexed>\\d+) of"
                        + " (?<rows>\\d+))?[^:]*?)??(?<fields>, field indexes are incomplete)?(?::"
                        + " (?<problem>.*))?",
                    Pattern.DOTALL);

    private IndexWire() {}

    /** Encodes each parameter in the field of the same name. */
    public static io.lynse.wire.v1.IndexParameters message(IndexParameters parameters) {
        var out = io.lynse.wire.v1.IndexParameters.newBuilder();
        var type = io.lynse.wire.v1.IndexParameters.getDescriptor();
        parameters
                .values()
                .forEach((parameter, value) ->
                        out.setField(type.findFieldByName(parameter.text()), value));
        return out.build();
    }

    /**
     * Decodes the parameters.
     *
     * @param mode determines which parameters apply
     * @throws io.lynse.error.LynseException InvalidArgument if a parameter is out of range
     */
    public static IndexParameters parameters(
            IndexMode mode, io.lynse.wire.v1.IndexParameters message) {
        var given = new HashMap<String, Object>();
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            given.put(field.getKey().getName(), field.getValue());
        }
        return IndexParameters.of(mode, given);
    }

    public static IndexProgress progress(CollectionPart part) {
        var phase =
                switch (part.indexPhase()) {
                    case BUILDING -> io.lynse.wire.v1.IndexPhase.INDEX_PHASE_BUILDING;
                    case EXACT -> io.lynse.wire.v1.IndexPhase.INDEX_PHASE_EXACT;
                    case READY -> io.lynse.wire.v1.IndexPhase.INDEX_PHASE_READY;
                };
        var out = IndexProgress.newBuilder().setPhase(phase).setUnindexedRows(part.unindexedRows());
        if (part.indexProblem() != null) out.setProblem(part.indexProblem());
        return out.setLacksFieldIndexes(part.lacksFieldIndexes()).build();
    }

    /** Decodes a node's report. Returns empty if the collection is unavailable on the node. */
    public static Optional<CollectionPart> part(CollectionState state) {
        IndexProgress index =
                state.hasIndexProgress()
                        ? state.getIndexProgress()
                        : parseLegacy(state.getIndexState());
        IndexPhase phase =
                switch (index.getPhase()) {
                    // A phase of a later release does not count as ready.
                    case INDEX_PHASE_BUILDING, UNRECOGNIZED -> IndexPhase.BUILDING;
                    case INDEX_PHASE_EXACT -> IndexPhase.EXACT;
                    case INDEX_PHASE_READY -> IndexPhase.READY;
                    case INDEX_PHASE_UNSPECIFIED -> null;
                };
        if (phase == null) return Optional.empty();
        return Optional.of(
                new CollectionPart(
                        state.getRows(),
                        state.getTombstones(),
                        phase,
                        Math.min(state.getRows() - state.getTombstones(), index.getUnindexedRows()),
                        index.hasProblem() ? index.getProblem() : null,
                        phase == IndexPhase.BUILDING && index.getLacksFieldIndexes()));
    }

    private static IndexProgress parseLegacy(String state) {
        Matcher text = LEGACY_STATE.matcher(state);
        if (!text.matches()) return IndexProgress.getDefaultInstance();
        long unindexed = Long.MAX_VALUE;
        if (text.group("scanned") != null) unindexed = Long.parseLong(text.group("scanned"));
        if (text.group("rows") != null)
            unindexed = Long.parseLong(text.group("rows")) - Long.parseLong(text.group("indexed"));
        String phase = "INDEX_PHASE_" + text.group("phase").toUpperCase(Locale.ROOT);
        var out = IndexProgress.newBuilder().setPhase(io.lynse.wire.v1.IndexPhase.valueOf(phase));
        if (text.group("problem") != null) out.setProblem(text.group("problem"));
        return out.setUnindexedRows(unindexed)
                .setLacksFieldIndexes(text.group("fields") != null)
                .build();
    }

    public static IndexDescription description(IndexSummary index) {
        return IndexDescription.newBuilder()
                .setKind(index.kind())
                .setName(index.name())
                .setMode(index.mode())
                .setDimension(index.dimension())
                .setVectors(index.stored().vectors())
                .setVectorBytes(index.stored().bytes())
                .setEstimated(index.stored().estimated())
                .setState(index.progress().state().name())
                .setIndexedRows(index.progress().indexedRows())
                .setIndexBytes(index.progress().bytes())
                .build();
    }

    public static IndexSummary summary(IndexDescription index) {
        return new IndexSummary(
                index.getKind(),
                index.getName(),
                index.getMode(),
                index.getDimension(),
                new IndexSummary.Stored(
                        index.getVectors(), index.getVectorBytes(), index.getEstimated()),
                new IndexSummary.Progress(
                        IndexSummary.State.valueOf(index.getState()),
                        index.getIndexedRows(),
                        index.getIndexBytes()));
    }
}
