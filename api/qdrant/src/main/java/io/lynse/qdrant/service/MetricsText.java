package io.lynse.qdrant.service;

import io.lynse.qdrant.service.RequestStatistics.Durations;
import io.lynse.qdrant.service.RequestStatistics.Series;

import java.io.IOException;
import java.io.Writer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes metrics with Qdrant's names and labels in Prometheus's text format. It buffers no lines.
 */
final class MetricsText {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final double NANOS_PER_SECOND = 1e9;

    private final Writer text;

    MetricsText(Writer text) {
        this.text = text;
    }

    MetricsText application(String version) throws IOException {
        header("app_info", "gauge", "the server, and the version of Qdrant's API that it reports");
        sample("app_info", label("name", "lynse") + "," + label("version", version), 1);
        return gauge("cluster_enabled", "1 if Qdrant's cluster API is enabled", 0);
    }

    MetricsText collections(List<CollectionSize> collections) throws IOException {
        gauge("collections_total", "collections in the served database", collections.size());
        header("collection_points", "gauge", "points per collection");
        for (CollectionSize collection : collections) {
            Long points = collection.points();
            if (points != null) sample("collection_points", label("id", collection.name()), points);
        }
        return this;
    }

    MetricsText gauge(String name, String help, long value) throws IOException {
        header(name, "gauge", help);
        sample(name, "", value);
        return this;
    }

    MetricsText responses(Map<Series, Durations> all) throws IOException {
        var rest = new LinkedHashMap<Series, Durations>();
        var grpc = new LinkedHashMap<Series, Durations>();
        all.forEach((series, durations) -> (series.isGrpc() ? grpc : rest).put(series, durations));
        responses("rest_responses", rest);
        responses("grpc_responses", grpc);
        return this;
    }

    private void responses(String prefix, Map<Series, Durations> bySeries) throws IOException {
        if (bySeries.isEmpty()) return;
        family(prefix + "_total", "counter", "responses", bySeries, Durations::count);
        family(
                prefix + "_avg_duration_seconds",
                "gauge",
                "mean duration since the start",
                bySeries,
                durations -> durations.averageNanos() / NANOS_PER_SECOND);
        family(
                prefix + "_min_duration_seconds",
                "gauge",
                "shortest duration since the start",
                bySeries,
                durations -> durations.minNanos() / NANOS_PER_SECOND);
        family(
                prefix + "_max_duration_seconds",
                "gauge",
                "longest duration since the start",
                bySeries,
                durations -> durations.maxNanos() / NANOS_PER_SECOND);
        String histogram = prefix + "_duration_seconds";
        header(histogram, "histogram", "durations of the responses");
        for (var each : bySeries.entrySet())
            histogram(histogram, labels(each.getKey()), each.getValue());
    }

    private void histogram(String name, String labels, Durations durations) throws IOException {
        for (int i = 0; i < durations.buckets().size(); i++) {
            long millis = RequestStatistics.BUCKET_MILLIS.get(i);
            String bound =
                    millis % 1000 == 0
                            ? Long.toString(millis / 1000)
                            : Double.toString(millis / 1e3);
            sample(name + "_bucket", labels + "," + label("le", bound), durations.buckets().get(i));
        }
        sample(name + "_bucket", labels + "," + label("le", "+Inf"), durations.count());
        sample(name + "_sum", labels, durations.totalNanos() / NANOS_PER_SECOND);
        sample(name + "_count", labels, durations.count());
    }

    private void family(
            String name,
            String type,
            String help,
            Map<Series, Durations> bySeries,
            Function<Durations, Number> value)
            throws IOException {
        header(name, type, help);
        for (var each : bySeries.entrySet())
            sample(name, labels(each.getKey()), value.apply(each.getValue()));
    }

    private void header(String name, String type, String help) throws IOException {
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    }

    private void sample(String name, String labels, Number value) throws IOException {
        text.append(name);
        if (!labels.isEmpty()) text.append('{').append(labels).append('}');
        text.append(' ').append(value.toString()).append('\n');
    }

    private static String labels(Series series) {
        String method = series.method();
        String collection = series.collection();
        return (method == null ? "" : label("method", method) + ",")
                + label("endpoint", series.endpoint())
                + ","
                + label("status", Integer.toString(series.status()))
                + (collection == null ? "" : "," + label("collection", collection));
    }

    private static String label(String name, String value) {
        String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        return name + "=\"" + escaped + "\"";
    }
}
