package io.lynse.query.logql;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.expression.Row;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.pipeline.LabelUse;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.Stage;

import java.util.ArrayList;
import java.util.List;

/** The pipeline that computes {@link LabelStats} in one row, whatever the number of label sets. */
record LabelStatsScan(boolean measuresBytes) implements LogSelection.Output {
    // No label and no stored field can have these names.
    static final String LABELS = "\0labels";
    static final String ENTRIES = "\0entries";
    static final String BYTES = "\0bytes";

    List<Stage> stages(LogSelection selection) {
        Aggregation aggregation = Aggregation.ofLabelSets(LABELS, ENTRIES, BYTES);
        var stages = new ArrayList<>(selection.stages(this));
        stages.add((AggregateStage) () -> aggregation);
        return stages;
    }

    @Override
    public boolean write(LabeledLine line, Row row) {
        row.set(LABELS, line.streamLabels());
        row.set(BYTES, measuresBytes ? line.lineSize() : 0L);
        return true;
    }

    @Override
    public boolean mayWrite(String field) {
        return field.equals(LABELS) || field.equals(BYTES);
    }

    @Override
    public LabelUse labelUse() {
        return new LabelUse(List.of(), true, BYTES);
    }
}
