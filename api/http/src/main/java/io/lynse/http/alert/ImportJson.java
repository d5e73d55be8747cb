package io.lynse.http.alert;

import static java.util.Objects.requireNonNull;

import io.lynse.alerts.LogQlOptions;
import io.lynse.alerts.rulefile.RuleFile;
import io.lynse.alerts.rulefile.RuleImport;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.error.LogErrors;
import io.lynse.memory.RequestMemory;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The JSON form of an import of rule files, and of its result. */
final class ImportJson {
    private static final int CHARS_MAX = 1 << 20;
    private static final int FILES_MAX = 500;

    /** The parser's tree is this large for a file that has nothing but short scalars. */
    private static final int HEAP_BYTES_PER_CHAR = 100;

    private ImportJson() {}

    static List<RuleFile> readFiles(JsonObject body, RequestMemory memory) {
        Map<String, String> contents = new TreeMap<>(AlertJson.texts(body, "files"));
        long chars =
                contents.entrySet().stream()
                        .mapToLong(each -> each.getKey().length() + each.getValue().length())
                        .sum();
        if (contents.isEmpty() || contents.size() > FILES_MAX || chars > CHARS_MAX)
            throw LogErrors.validation(
                    "files must have 1 to %d entries, with at most %d characters in total"
                            .formatted(FILES_MAX, CHARS_MAX));
        memory.countHeap(HEAP_BYTES_PER_CHAR * chars);
        return contents.entrySet().stream()
                .map(each -> new RuleFile(each.getKey(), each.getValue()))
                .toList();
    }

    static RuleImport.Options readOptions(JsonObject body) {
        return new RuleImport.Options(
                body.textOrNull("stream"),
                AlertJson.texts(body, "external_labels"),
                body.flag("skip_refused", false),
                body.flag("prune", false));
    }

    static Map<String, Object> result(RuleImport.Plan plan, List<String> destinations) {
        var json = new LinkedHashMap<String, Object>();
        json.put("valid", plan.valid());
        json.put("rules", plan.changes().stream().map(ImportJson::change).toList());
        json.put(
                "refused",
                plan.refusals().stream()
                        .map(each ->
                                Map.of("message", each.message(), "skippable", each.skippable()))
                        .toList());
        json.put("destinations", destinations);
        return json;
    }

    private static Map<String, Object> change(RuleImport.Change change) {
        LogQlOptions options = requireNonNull(change.rule().logql());
        LogQlOptions.Origin origin = requireNonNull(options.origin());
        var json = new LinkedHashMap<String, Object>();
        json.put("action", change.action().name().toLowerCase(Locale.ROOT));
        json.put("name", change.rule().name());
        json.put("alertname", options.alertName());
        json.put("namespace", origin.namespace());
        json.put("group", origin.group());
        return json;
    }
}
