package io.lynse.query.logql.template;

import com.google.re2j.Pattern;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.syntax.RegexValidator;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/**
 * The variables, the inputs and the cost of one run of a template. Exceeding a limit throws {@link
 * QueryException}, which fails the whole query. Not thread-safe.
 */
final class Evaluation {
    static final int ITERATIONS_MAX = 1_000_000;

    /** Bounds a run that has no deadline of a query. It takes a fraction of a second. */
    private static final long DETACHED_STEPS_MAX = 1 << 26;

    private final @Nullable Object[] variables;
    private final Map<String, Pattern> patterns;
    private final Instant now;
    private final @Nullable LabeledLine line;
    private final int charsMax;
    private long chargedChars;
    private long steps;
    private int iterations;
    private @Nullable Pattern computedPattern;

    /**
     * @param line null outside a log query
     * @param charsMax applies in addition to the limit of the line
     */
    Evaluation(ParsedTemplate template, Instant now, @Nullable LabeledLine line, int charsMax) {
        variables = new Object[template.slots()];
        patterns = template.patterns();
        this.now = now;
        this.line = line;
        this.charsMax = charsMax;
    }

    Object variable(int slot) {
        Object value = variables[slot];
        if (value == null) throw new TemplateException("the declaration of a variable was skipped");
        return value;
    }

    void set(int slot, Object value) {
        variables[slot] = value;
    }

    GoTime now() {
        return GoTime.of(now);
    }

    LabeledLine line() {
        return Objects.requireNonNull(line);
    }

    /** Counts work, in the steps of {@link QueryWork}. */
    void count(long work) {
        QueryWork.count(work);
        steps += work;
        if (line == null && steps > DETACHED_STEPS_MAX)
            throw tooLarge(DETACHED_STEPS_MAX + " steps");
    }

    void countIteration() {
        count(QueryWork.ITEM_STEPS);
        if (++iterations > ITERATIONS_MAX) throw tooLarge(ITERATIONS_MAX + " iterations of range");
    }

    /** Counts computed text. The charge lasts until the line is finished. */
    void charge(long chars) {
        chargedChars += chars;
        if (line != null) line.charge((int) Math.min(chars, Integer.MAX_VALUE));
        else QueryWork.allocate(2 * Math.min(chars, charsMax));
        if (chargedChars > charsMax) throw tooLarge(charsMax + " computed characters");
    }

    long chargedChars() {
        return chargedChars;
    }

    /** Returns the compiled expression. Throws TemplateException if it is invalid. */
    Pattern pattern(String regex) {
        Pattern literal = patterns.get(regex);
        if (literal != null) return literal;
        if (computedPattern != null && computedPattern.pattern().equals(regex))
            return computedPattern;
        try {
            computedPattern = RegexValidator.compileComputed(regex);
        } catch (QueryException refused) {
            if (refused.code() != QueryException.Code.INVALID_QUERY) throw refused;
            throw new TemplateException("invalid regular expression");
        }
        long bytes = Regexes.heapBytes(computedPattern);
        QueryWork.requireRoom(bytes);
        count(bytes);
        return computedPattern;
    }

    private static QueryException tooLarge(String limit) {
        return new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "One run of a template exceeds the limit of " + limit + ".",
                "Simplify the template.");
    }
}
