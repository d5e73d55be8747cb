package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternRanker;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.TableStage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The command {@code similar}. This record is the stage that ranks the patterns on the coordinator.
 *
 * <p>With {@code events=true}, the ranking runs first, as a subquery, and the shards then select
 * the rows by their masks. Matching the patterns' texts would also select rows of other patterns.
 *
 * @param limit the number of patterns to return, or 0 for all
 * @param listsMasks whether a row has the pattern's masks in place of its count and example
 */
record Similar(String question, double similarity, int limit, double scoreMin, boolean listsMasks)
        implements TableStage {
    private static final int QUESTION_CHARS_MAX = 2000;

    /** Stays below the limit of a subquery's result, whose error does not name this command. */
    private static final int MASK_CHARS_MAX = 1_500_000;

    private static final String PATTERN = "pattern";
    private static final String SCORE = "score";
    private static final String MASKS = "masks";

    static List<Stage> parse(Arguments arguments) {
        arguments.options("field", "limit", "min_score", "similarity", "events");
        Word question = arguments.string();
        if (question.text().isBlank() || question.text().length() > QUESTION_CHARS_MAX)
            throw question.invalid(
                    "similar needs a text of 1 to " + QUESTION_CHARS_MAX + " characters",
                    "Example: similar \"the disk is failing\"");
        String field = Patterns.field(arguments);
        Word events = arguments.option("events");
        var ranking =
                new Similar(
                        question.text(),
                        Patterns.similarity(arguments.option("similarity")),
                        arguments.option("limit", 10),
                        scoreMin(arguments.option("min_score")),
                        events != null && events.bool());
        List<Stage> stages = MaskCounts.stages(field, false, MaskCounts.Split.NONE, ranking);
        if (events == null || !ranking.listsMasks) return stages;
        return List.of(Selection.of(field, PipelineBuilder.probe(arguments, events, stages)));
    }

    private static double scoreMin(@Nullable Word option) {
        if (option == null) return -1;
        Number number = Values.number(option.text());
        if (number == null || Math.abs(number.doubleValue()) > 1)
            throw option.invalid(
                    "min_score must be a number from -1 to 1", "Example: min_score=0.4");
        return number.doubleValue();
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public List<String> writes() {
        return listsMasks
                ? List.of(PATTERN, SCORE, MASKS)
                : List.of(PATTERN, SCORE, "count", "example");
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        // Without an endpoint, this call fails before the shards scan anything.
        context.embedder().model();
        var masks = new MaskCounts(context.budget());
        return RowOperator.of(
                masks::add,
                () -> {
                    for (PatternRanker.Scored scored : best(masks, context)) {
                        if (!next.accept(toRow(scored, masks))) break;
                    }
                    next.finish();
                });
    }

    private List<PatternRanker.Scored> best(MaskCounts masks, StageContext context) {
        List<PatternRanker.Scored> best =
                PatternRanker.rank(
                                question,
                                masks.mine(similarity),
                                context.embedder(),
                                context.budget())
                        .stream()
                        .filter(scored -> scored.score() >= scoreMin)
                        .limit(limit == 0 ? Long.MAX_VALUE : limit)
                        .toList();
        if (listsMasks) checkMaskSize(best);
        return best;
    }

    private static void checkMaskSize(List<PatternRanker.Scored> best) {
        long chars = 0;
        for (PatternRanker.Scored scored : best) {
            chars += scored.pattern().text().length();
            for (String mask : scored.pattern().masks()) chars += mask.length();
        }
        if (chars <= MASK_CHARS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "similar cannot return events, because the variants of its patterns have more than "
                        + MASK_CHARS_MAX
                        + " characters.",
                "Lower the option limit, narrow the time range, or use matchpattern.");
    }

    private Map<String, Object> toRow(PatternRanker.Scored scored, MaskCounts masks) {
        var row = new LinkedHashMap<String, Object>();
        row.put(PATTERN, scored.pattern().text());
        row.put(SCORE, scored.score());
        if (listsMasks) {
            row.put(MASKS, scored.pattern().masks());
        } else {
            row.put("count", scored.pattern().count());
            row.put("example", masks.exampleOf(scored.pattern()).text());
        }
        return row;
    }

    /** Keeps the rows of the best patterns, and labels each with its pattern and score. */
    private record Selection(String field, Map<String, Map<String, Object>> rankedByMask)
            implements RowStage {
        static Selection of(String field, List<Map<String, Object>> ranking) {
            var byMask = new HashMap<String, Map<String, Object>>();
            for (Map<String, Object> ranked : ranking) {
                for (Object mask : (List<?>) Objects.requireNonNull(ranked.get(MASKS)))
                    byMask.put((String) mask, ranked);
            }
            return new Selection(field, byMask);
        }

        @Override
        public Collection<String> reads() {
            return List.of(field);
        }

        @Override
        public List<String> writes() {
            return List.of("_pattern", "_score");
        }

        @Override
        public boolean dropsRows() {
            return true;
        }

        @Override
        public Predicate<Row> compile() {
            return row -> {
                String text = MaskCounts.text(row, field);
                if (text == null) return false;
                Map<String, Object> ranked = rankedByMask.get(LineMask.of(text).encode());
                if (ranked == null) return false;
                row.set("_pattern", ranked.get(PATTERN));
                row.set("_score", ranked.get(SCORE));
                return true;
            };
        }
    }
}
