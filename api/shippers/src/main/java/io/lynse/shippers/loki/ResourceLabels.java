package io.lynse.shippers.loki;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;

import java.util.ArrayList;
import java.util.List;

/** The OTLP resource attributes that Loki turns into labels by default. */
public final class ResourceLabels {
    /** The attributes are in the order of their label names. */
    private static final List<String> ATTRIBUTES =
            List.of(
                    """
                    cloud.availability_zone cloud.region container.name deployment.environment \
                    deployment.environment.name k8s.cluster.name k8s.container.name \
                    k8s.cronjob.name k8s.daemonset.name k8s.deployment.name k8s.job.name \
                    k8s.namespace.name k8s.pod.name k8s.replicaset.name k8s.statefulset.name \
                    service.instance.id service.name service.namespace\
                    """
                            .split(" "));

    private ResourceLabels() {}

    /**
     * Adds labels to a resource's fields: {@code service_name} for {@code resource.service.name}.
     */
    public static void addTo(LogEvent resource) {
        var labels = new ArrayList<String>();
        for (String attribute : ATTRIBUTES) {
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
