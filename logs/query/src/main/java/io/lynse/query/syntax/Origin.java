package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The start of a pipeline, up to its first command.
 *
 * @param streams names, in which {@code *} matches any text; empty if the pipeline names none
 * @param named the pipeline that supplies the rows, in {@code from $name}
 * @param searches the conditions that the rows must pass
 * @param commandFollows whether the next word is a command without a pipe, as in {@code from app
 *     where}
 */
public record Origin(
        List<String> streams,
        @Nullable Subquery named,
        List<SearchCondition> searches,
        boolean commandFollows) {}
