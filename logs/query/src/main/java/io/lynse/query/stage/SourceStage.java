package io.lynse.query.stage;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A stage that starts a pipeline with rows of its own. The pipeline then reads no stream. */
public interface SourceStage extends Stage {
    /** Passes the rows to the consumer, until it returns false. */
    void generate(StageContext context, Predicate<Map<String, Object>> consumer);

    @Override
    default Collection<String> reads() {
        return List.of();
    }

    @Override
    default RowOperator operator(StageContext context, RowOperator next) {
        return RowOperator.of(
                _ -> false,
                () -> {
                    generate(context, next::accept);
                    next.finish();
                });
    }
}
