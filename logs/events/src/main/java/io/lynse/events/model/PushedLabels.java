package io.lynse.events.model;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The two fields that record which fields of an event were sent to Loki's push API as labels, and
 * which as structured metadata. Each holds sorted, comma-separated names, and is absent if there
 * are none. The label {@code index} is not listed. No name is in both lists.
 */
public final class PushedLabels {
    public static final String LABELS = "_labels";
    public static final String METADATA = "_metadata";
    public static final String SEPARATOR = ",";

    /** The field, and the listed name, of a label {@code index} that did not select the stream. */
    public static final String CLIENT_INDEX = "label.index";

    /** The OTLP resource attributes that Loki turns into labels, in the order of the labels. */
    public static final List<String> RESOURCE_ATTRIBUTES =
            List.of(
                    """
                    cloud.availability_zone cloud.region container.name deployment.environment \
                    deployment.environment.name k8s.cluster.name k8s.container.name \
                    k8s.cronjob.name k8s.daemonset.name k8s.deployment.name k8s.job.name \
                    k8s.namespace.name k8s.pod.name k8s.replicaset.name k8s.statefulset.name \
                    service.instance.id service.name service.namespace\
                    """
                            .split(" "));

    private static final Map<String, String> RESOURCE_FIELDS =
            RESOURCE_ATTRIBUTES.stream()
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    name -> name.replace('.', '_'), name -> "resource." + name));

    private PushedLabels() {}

    /** Returns the field that Loki's OTLP path copies to this label, or null if there is none. */
    public static @Nullable String resourceField(String label) {
        return RESOURCE_FIELDS.get(label);
    }

    /** Returns whether the field is one of the two lists. */
    public static boolean isNameList(String field) {
        return field.equals(LABELS) || field.equals(METADATA);
    }

    /** Returns the names in the value of either field. */
    public static List<String> names(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(SEPARATOR, -1));
    }
}
