package io.lynse.shippers.loki;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;

import java.util.ArrayList;

/** The OTLP resource attributes that Loki turns into labels by default. */
public final class ResourceLabels {
    private ResourceLabels() {}

    /**
     * Adds labels to a resource's fields: {@code service_name} for {@code resource.service.name}.
     */
    public static void addTo(LogEvent resource) {
        var labels = new ArrayList<String>();
        for (String attribute : PushedLabels.RESOURCE_ATTRIBUTES) {
            LogEvent.Field field = resource.find("resource." + attribute);
            if (field == null || field.length() == 0) continue;
            String label = attribute.replace('.', '_');
            resource.set(label, FieldType.STRING, field.bytes(), field.offset(), field.length());
            labels.add(label);
        }
        if (!labels.isEmpty())
            resource.set(
                    PushedLabels.LABELS,
                    FieldType.STRING,
                    String.join(PushedLabels.SEPARATOR, labels));
    }
}
