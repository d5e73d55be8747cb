package io.lynse.engine;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Generates replacements, patches and sequences of rows, and applies them to the reference model.
 */
public final class RandomRowChanges {

    /** The only filter that the model can evaluate. */
    static final Condition UNNUMBERED = new Condition("n IS NULL");

    private RandomRowChanges() {}

    /**
     * Returns a valid change that depends only on the arguments. Its vectors are exact in float16.
     */
    public static RowChange next(Random random, NaiveCollection model, int dimension) {
        List<RowId> stored = List.copyOf(model.rows.keySet());
        var distinct = new LinkedHashSet<RowId>();
        for (int i = random.nextInt(12); i >= 0; i--) {
            if (!stored.isEmpty() && random.nextInt(4) > 0) {
                distinct.add(stored.get(random.nextInt(stored.size())));
            } else {
                distinct.add(
                        random.nextBoolean()
                                ? RowId.of(random.nextInt(400))
                                : RowId.of("row-" + random.nextInt(60)));
            }
        }
        Ids ids = Ids.of(List.copyOf(distinct));
        if (random.nextInt(3) == 0) return sequence(ids, random, model, dimension);
        boolean patch = random.nextBoolean();
        var vectors = new ArrayList<VectorChanges>();
        if (random.nextInt(3) > 0) {
            for (int row = 0; row < ids.size(); row++) {
                Vectors main = patch && random.nextBoolean() ? vectors(1, dimension, random) : null;
                vectors.add(vectorChanges(main, model, random));
            }
        }
        Condition where = random.nextInt(3) == 0 ? UNNUMBERED : null;
        if (patch) {
            List<FieldChange> fields =
                    Stream.generate(() -> fieldChange(random)).limit(random.nextInt(3)).toList();
            return new RowChange.Patch(ids, fields, vectors, where);
        }
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < ids.size(); row++)
            fields.add(random.nextBoolean() ? null : fields(random));
        var rows =
                new RowBatch(
                        WriteKind.UPSERT,
                        vectors(ids.size(), dimension, random),
                        ids,
                        FieldBlock.of(fields));
        return new RowChange.Replace(rows, vectors, Presence.values()[random.nextInt(3)], where);
    }

    private static RowChange sequence(
            Ids rows, Random random, NaiveCollection model, int dimension) {
        var ids = new ArrayList<RowId>();
        var steps = new ArrayList<ChangeStep>();
        var vectors = new ArrayList<VectorChanges>();
        for (int i = 0, count = 1 + random.nextInt(3 * rows.size()); i < count; i++) {
            ChangeStep.Kind kind = ChangeStep.Kind.values()[random.nextInt(5)];
            VectorChanges changes = vectorChanges(null, model, random);
            if (kind.writesCompleteRow() || random.nextBoolean())
                changes = changes.withMain(vectors(1, dimension, random), 0);
            ids.add(rows.get(random.nextInt(rows.size())));
            steps.add(new ChangeStep(kind, List.of(fieldChange(random)), i));
            vectors.add(changes);
        }
        return new RowChange.Sequence(
                Ids.of(ids), steps, vectors, dimension, random.nextInt(3) == 0 ? UNNUMBERED : null);
    }

    private static VectorChanges vectorChanges(
            @Nullable Vectors main, NaiveCollection model, Random random) {
        var set = new ArrayList<VectorChanges.Named>();
        var remove = new ArrayList<String>();
        for (VectorField field : model.vectorFields.values()) {
            if (random.nextBoolean()) {
                set.add(
                        new VectorChanges.Named(
                                field.name(),
                                vectors(1, field.dimension(), random),
                                field.elementType()));
            } else if (random.nextBoolean()) {
                remove.add(field.name());
            }
        }
        // The names also occur as dense fields.
        var setSparse = new HashMap<String, SparseVector>();
        var removeSparse = new ArrayList<String>();
        for (String name : List.of("a", "f0")) {
            if (random.nextInt(3) == 0) {
                setSparse.put(name, AttachmentChange.sparseVector(random));
            } else if (random.nextBoolean()) {
                removeSparse.add(name);
            }
        }
        return new VectorChanges(
                main,
                set,
                remove,
                random.nextBoolean() ? null : AttachmentChange.sparseVector(random),
                main == null && random.nextInt(3) == 0,
                setSparse,
                removeSparse);
    }

    private static FieldChange fieldChange(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> new FieldChange.Overwrite(fields(random));
            case 1 -> new FieldChange.Remove(KeyPath.of("n"));
            default -> new FieldChange.Set(KeyPath.ROOT, fields(random));
        };
    }

    private static Fields fields(Random random) {
        return Fields.of(Map.of(random.nextBoolean() ? "n" : "f1", random.nextLong()));
    }

    private static Vectors vectors(int count, int dimension, Random random) {
        return Vectors.of(
                Stream.generate(() -> AttachmentChange.exactValues(dimension, random))
                        .limit(count)
                        .toArray(float[][]::new));
    }

    /**
     * Applies a change whose filter, if any, is {@link #UNNUMBERED}. Returns the number of changed
     * rows.
     */
    static long apply(RowChange change, long clock, NaiveCollection model) {
        if (change instanceof RowChange.Sequence sequence)
            return applySteps(sequence, clock, model);
        long changed = 0;
        for (int row = 0; row < change.ids().size(); row++) {
            RowId id = change.ids().get(row);
            NaiveCollection.Row old = model.rows.get(id);
            if (old != null && old.deleted()) old = null;
            if (old != null && change.where() != null && old.fields().toMap().containsKey("n"))
                continue;
            switch (change) {
                case RowChange.Replace(var rows, var attachments, var presence, _) -> {
                    if (presence == (old == null ? Presence.PRESENT : Presence.ABSENT)) continue;
                    model.upsert(
                            id,
                            rows.vectors().row(row),
                            Objects.requireNonNullElse(rows.fields().get(row), Fields.EMPTY),
                            new OrderStamp(clock, rows.position(row)));
                    model.sparse.remove(id);
                    model.namedSparse.remove(id);
                    model.named.values().forEach(vectors -> vectors.remove(id));
                    if (!attachments.isEmpty()) attach(id, attachments.get(row), model);
                }
                case RowChange.Patch(_, var fields, var vectors, _) -> {
                    if (old == null) continue;
                    VectorChanges changes =
                            vectors.isEmpty() ? VectorChanges.NONE : vectors.get(row);
                    boolean lackedMain = model.withoutMain.contains(id);
                    model.upsert(
                            id,
                            changes.main() == null ? old.vector() : changes.main().row(0),
                            Fields.checked(FieldChange.apply(fields, old.fields().encoded())),
                            old.stamp());
                    if (lackedMain && changes.main() == null) model.withoutMain.add(id);
                    attach(id, changes, model);
                }
                case RowChange.Sequence _ ->
                        throw new IllegalArgumentException("a sequence is applied by step");
            }
            changed++;
        }
        return changed;
    }

    /** Applies each step as a separate change. */
    private static long applySteps(RowChange.Sequence sequence, long clock, NaiveCollection model) {
        var skipped = new HashSet<RowId>();
        for (RowId id : sequence.ids().toList()) {
            NaiveCollection.Row old = model.rows.get(id);
            if (sequence.where() != null
                    && old != null
                    && !old.deleted()
                    && old.fields().toMap().containsKey("n")) skipped.add(id);
        }
        var changed = new HashSet<RowId>();
        for (int i = 0; i < sequence.steps().size(); i++) {
            RowId id = sequence.ids().get(i);
            ChangeStep step = sequence.steps().get(i);
            NaiveCollection.Row old = model.rows.get(id);
            boolean present = old != null && !old.deleted();
            boolean applies =
                    switch (step.kind()) {
                        case UPSERT -> true;
                        case INSERT -> !present;
                        case REPLACE, PATCH, DELETE -> present;
                    };
            if (!applies || skipped.contains(id)) continue;
            changed.add(id);
            if (step.kind() == ChangeStep.Kind.DELETE) {
                model.mark(id, true);
                continue;
            }
            Ids one = Ids.of(List.of(id));
            if (step.kind() != ChangeStep.Kind.PATCH) {
                var empty =
                        new RowBatch(
                                WriteKind.UPSERT,
                                Vectors.of(new float[sequence.dimension()]),
                                one,
                                FieldBlock.NONE,
                                new int[] {step.position()});
                long _ =
                        apply(
                                new RowChange.Replace(empty, List.of(), Presence.ANY, null),
                                clock,
                                model);
            }
            List<VectorChanges> vectors = List.of(sequence.vectors().get(i));
            long _ = apply(new RowChange.Patch(one, step.fields(), vectors, null), clock, model);
        }
        return changed.size();
    }

    private static void attach(RowId id, VectorChanges changes, NaiveCollection model) {
        if (changes.removeMain()) {
            NaiveCollection.Row row = Objects.requireNonNull(model.rows.get(id));
            model.upsert(id, new float[row.vector().length], row.fields(), row.stamp());
            model.withoutMain.add(id);
        }
        Map<String, SparseVector> namedSparse =
                model.namedSparse.computeIfAbsent(id, _ -> new HashMap<>());
        changes.removeSparse().forEach(namedSparse::remove);
        namedSparse.putAll(changes.setSparse());
        if (changes.sparse() != null) model.sparse.put(id, changes.sparse());
        for (String field : changes.remove()) named(field, model).remove(id);
        for (VectorChanges.Named each : changes.set())
            named(each.field(), model).put(id, each.vector().row(0));
    }

    private static Map<RowId, float[]> named(String field, NaiveCollection model) {
        return model.named.computeIfAbsent(field, _ -> new TreeMap<>(RowId.ORDER));
    }
}
