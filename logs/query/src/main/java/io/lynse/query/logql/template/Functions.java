package io.lynse.query.logql.template;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The functions of all templates, except {@code and} and {@code or}, which are syntax. */
final class Functions {
    static final Map<String, TemplateFunction> ALL =
            Stream.of(
                            BuiltInFunctions.ALL,
                            TextFunctions.ALL,
                            EncodingFunctions.ALL,
                            RegexFunctions.ALL,
                            MathFunctions.ALL,
                            TimeFunctions.ALL)
                    .flatMap(table -> table.entrySet().stream())
                    .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private Functions() {}
}
