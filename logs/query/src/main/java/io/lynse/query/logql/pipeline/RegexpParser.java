package io.lynse.query.logql.pipeline;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.Regexes;
import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Extracts the named groups of a regular expression. */
public record RegexpParser(Pattern regex) implements LineParser {
    @Override
    public boolean apply(LabeledLine line) {
        Matcher match = Regexes.matcher(regex, line.line());
        boolean found = match.find();
        for (String name : regex.namedGroups().keySet()) {
            if (found) line.extract(name, Objects.requireNonNullElse(match.group(name), ""));
            else line.hideField(name);
        }
        return true;
    }

    @Override
    public @Nullable LineParser narrowedTo(LabelDemand demand) {
        return regex.namedGroups().keySet().stream().anyMatch(demand::includes) ? this : null;
    }
}
