package io.lynse.http.logs;

import io.lynse.query.command.CommandKind;
import io.lynse.query.command.Commands;
import io.lynse.query.syntax.AggregateCall.Kind;
import io.lynse.query.syntax.LanguageWords;

import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Serves {@code /query/language}. */
final class LanguageRoute {
    private static final Set<Kind> ZERO_WHEN_EMPTY = Set.of(Kind.COUNT, Kind.SUM, Kind.DC);

    private LanguageRoute() {}

    static void send(HttpServletResponse response) throws IOException {
        var data = new LinkedHashMap<String, Object>();
        data.put("commands", Commands.all().values().stream().map(LanguageRoute::command).toList());
        data.put(
                "functions", LanguageWords.functions().stream().map(LanguageRoute::named).toList());
        data.put(
                "aggregates",
                LanguageWords.aggregates().entrySet().stream()
                        .map(LanguageRoute::aggregate)
                        .toList());
        data.put("keywords", LanguageWords.keywords());
        LogEnvelope.send(response, data);
    }

    private static Map<String, Object> named(String name) {
        var object = new LinkedHashMap<String, Object>();
        object.put("name", name);
        return object;
    }

    private static Map<String, Object> command(Commands.Command command) {
        Map<String, Object> object = named(command.name());
        object.put("kind", CommandKind.of(command).name().toLowerCase(Locale.ROOT));
        object.put("example", command.example());
        return object;
    }

    private static Map<String, Object> aggregate(Map.Entry<String, Kind> aggregate) {
        Map<String, Object> object = named(aggregate.getKey());
        object.put("zero_when_empty", ZERO_WHEN_EMPTY.contains(aggregate.getValue()));
        return object;
    }
}
