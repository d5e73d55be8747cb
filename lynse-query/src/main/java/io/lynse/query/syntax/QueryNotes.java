package io.lynse.query.syntax;

import io.lynse.query.api.QueryHint;
import io.lynse.query.event.LogEvent;

import org.antlr.v4.runtime.Token;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Collects what the builders of one query find besides its stages. Not thread-safe. */
final class QueryNotes {
    private static final int DOUBTS_MAX = 5;
    private static final Pattern ISO_DATE = Pattern.compile("\\d{4}-\\d\\d");
    private static final Pattern EPOCH_MILLIS = Pattern.compile("\\d{13}");

    private final List<Pipeline.TimeBound> timeBounds = new ArrayList<>();
    private final List<Pipeline.Doubt> doubts = new ArrayList<>();
    private final Set<String> createdFields = new HashSet<>();
    private boolean onlyFiltered = true;
    private int version = 1;

    /** Records syntax that release 0.2.0 rejects or reads differently. */
    void requireSecondVersion() {
        version = 2;
    }

    void addTimeBound(boolean isStart, TimeExpression time, Token token) {
        timeBounds.add(new Pipeline.TimeBound(isStart, time, token.getStartIndex() + 1));
        requireSecondVersion();
    }

    /**
     * Records a valid token that the user may have meant differently.
     *
     * @param reading the rest of a sentence whose subject is the token
     */
    void doubt(Token token, boolean evenWithRows, String reading, String suggestion) {
        if (doubts.size() == DOUBTS_MAX) return;
        String message =
                SyntaxErrors.quote(Tokens.text(token))
                        + SyntaxErrors.at(token)
                        + " "
                        + reading
                        + ".";
        var hint = new QueryHint(QueryHint.Code.AMBIGUOUS_SYNTAX, message, suggestion);
        doubts.add(new Pipeline.Doubt(hint, evenWithRows));
    }

    /** Records a stage that precedes all text that is read later. */
    void passed(Stage stage) {
        createdFields.addAll(stage.createdFields());
        onlyFiltered &= stage instanceof Stage.Filtering;
    }

    boolean isCreated(String field) {
        return createdFields.contains(field);
    }

    /** Returns whether the rows are still unchanged events. */
    boolean onlyFiltered() {
        return onlyFiltered;
    }

    /** Rejects a comparison of the event's time with a spelling that only a time range accepts. */
    void checkTimeComparison(String field, String value, Token token) {
        if (!field.equals(LogEvent.TIME) || isCreated(field)) return;
        if (EPOCH_MILLIS.matcher(value).matches()) {
            doubt(
                    token,
                    true,
                    "was read as epoch seconds",
                    "If it is milliseconds, divide it by 1000.");
        }
        if (DecimalText.parse(value) != null) return;
        boolean isTime = TimeExpression.parse(value) != null;
        // RFC 3339 is both, and text such as "soon" is neither.
        if (isTime == ISO_DATE.matcher(value).lookingAt()) return;
        throw SyntaxErrors.invalid(
                token,
                "_time cannot be compared with " + SyntaxErrors.quote(value),
                "Write the time as \"2025-01-15T08:00:00Z\" or as epoch seconds. For a relative"
                        + " time, write earliest=-1h or latest=-5m in the search.");
    }

    Pipeline toPipeline(List<String> sources, List<Stage> stages) {
        return new Pipeline(sources, stages, timeBounds, doubts, version);
    }
}
