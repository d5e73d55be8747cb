package io.lynse.streams;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A random event with a naive model of its LogQL labels.
 *
 * @param labels the pushed labels, which are empty for other protocols
 * @param fields the fields of the line, and the defaults of the request
 * @param lineLevel the level word that starts the line, or {@code unknown}
 */
record LabeledEvent(
        String stream,
        long second,
        boolean isOtlp,
        Map<String, String> labels,
        Map<String, String> metadata,
        Map<String, Object> fields,
        String lineLevel) {
    static final List<String> NAMES =
            List.of(
                    """
                    service_name service_name detected_level detected_level index app job level \
                    host source k8s_pod_name status absent\
                    """
                            .split(" "));
    static final List<String> VALUES =
            List.of("a", "A", "b", "7", "007", "é *", "http", "web", "WARNING", "error");

    /** In some batches, all events have the same kind of labels. */
    static LabeledEvent random(String stream, long second, int kinds, Random random) {
        Map<String, Object> fields = new HashMap<>();
        for (String name :
                List.of("service.name", "app", "job", "level", "host", "k8s.pod.name", "status")) {
            if (random.nextInt(4) == 0)
                fields.put(name, random.nextInt(4) == 0 ? 7L : pick(random, VALUES));
        }
        if (random.nextInt(9) == 0) fields.put("service.name", "");
        fields.put("_source", pick(random, List.of("http", "http", "b")));
        int kind = kinds < 3 ? kinds : random.nextInt(3);
        Map<String, String> labels = new TreeMap<>();
        Map<String, String> metadata = new TreeMap<>();
        if (kind == 1) {
            labels.put("team", "t");
            for (String name :
                    List.of(
                            "service_name",
                            "detected_level",
                            "label.index",
                            "app",
                            "job",
                            "level",
                            "host",
                            "source",
                            "k8s.pod.name")) {
                int choice = random.nextInt(8);
                if (choice < 2) labels.put(name, pick(random, VALUES));
                if (choice == 2 && !name.equals("label.index"))
                    metadata.put(name, pick(random, VALUES));
            }
        } else if (kind == 2) {
            labels.put("service_name", pick(random, VALUES));
        }
        return new LabeledEvent(
                stream,
                second,
                kind == 2,
                labels,
                metadata,
                fields,
                pick(random, List.of("unknown", "debug", "fatal")));
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String line() {
        return lineLevel + " event " + second + ".";
    }

    LogEvent toStored() {
        var stored = new HashMap<>(fields);
        stored.putAll(labels);
        stored.putAll(metadata);
        if (stored.containsKey("source")) stored.put("_source", stored.remove("source"));
        if (!labels.isEmpty()) stored.put("_labels", String.join(",", labels.keySet()));
        if (!metadata.isEmpty()) stored.put("_metadata", String.join(",", metadata.keySet()));
        if (isOtlp) stored.put("resource.service.name", labels.get("service_name"));
        LogEvent event = new LogEvent().reset(line()).setTime(second * 1_000_000_000);
        stored.forEach((name, value) ->
                event.set(
                        name,
                        value instanceof Long ? FieldType.LONG : FieldType.STRING,
                        value.toString()));
        return event;
    }

    /** Returns whether a selector finds the event by the source of its request. */
    boolean hasRequestSource(String value) {
        return !labels.containsKey("source")
                && !metadata.containsKey("source")
                && value.equals(fields.get("_source"));
    }

    String label(String name, boolean inSelector) {
        String sent = name.equals("k8s_pod_name") ? "k8s.pod.name" : name;
        if (labels.containsKey(sent)) return labels.get(sent);
        return switch (name) {
            case "index" -> labels.getOrDefault("label.index", stream);
            case "service_name" -> service();
            case "detected_level" -> metadata.getOrDefault(name, level());
            default -> {
                if (labels.isEmpty() || (isOtlp && !inSelector))
                    yield field(name.equals("source") ? "_source" : sent);
                yield inSelector ? "" : metadata.getOrDefault(sent, "");
            }
        };
    }

    Map<String, String> streamLabels() {
        var names = new TreeSet<>(List.of("index", "service_name"));
        if (labels.isEmpty()) names.addAll(List.of("host", "source", "detected_level"));
        labels.keySet().forEach(name -> names.add(name.replace("label.", "").replace('.', '_')));
        var values = new TreeMap<String, String>();
        names.forEach(name -> values.put(name, label(name, true)));
        values.values().removeIf(String::isEmpty);
        return values;
    }

    private String field(String name) {
        return fields.getOrDefault(name, "").toString();
    }

    private String service() {
        if (!labels.isEmpty())
            return labels.getOrDefault("app", labels.getOrDefault("job", "unknown_service"));
        return Stream.of(field("service.name"), field("app"), field("_source").replace("http", ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse(stream);
    }

    private String level() {
        String text =
                Objects.requireNonNullElse(
                        labels.get("level"), metadata.getOrDefault("level", field("level")));
        return Map.of("WARNING", "warn", "error", "error").getOrDefault(text, lineLevel);
    }
}
