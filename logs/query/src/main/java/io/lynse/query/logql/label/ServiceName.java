package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.LabelSource.Input;
import io.lynse.query.logql.label.LabelSource.Reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Derives the label {@code service_name}, which every event has. */
public final class ServiceName {
    public static final String LABEL = "service_name";

    /** The source of an event whose sender named none. It does not identify a service. */
    static final String DEFAULT_SOURCE = "http";

    /** The labels that Loki tries by default, best first. */
    private static final List<String> LABELS =
            List.of(
                    """
                    service_name service app application app_name name app_kubernetes_io_name \
                    container container_name k8s_container_name component workload job \
                    k8s_job_name\
                    """
                            .split(" "));

    /**
     * The stored fields to try, best first. In a line, {@code name} or {@code job} usually
     * describes the subject of the message, and not its sender.
     */
    private static final List<String> FIELDS =
            List.of(
                    """
                    service_name appname service app application app_name app_kubernetes_io_name \
                    container_name k8s_container_name kubernetes_container_name SYSLOG_IDENTIFIER\
                    """
                            .split(" "));

    private ServiceName() {}

    /**
     * @param labels the field of each label that the client sent
     */
    static LabelSource ofPushed(Map<String, String> labels) {
        for (String name : LABELS) {
            String field = labels.get(name);
            if (field != null) return LabelSource.ofFields(List.of(field));
        }
        return LabelSource.ofConstant("unknown_service");
    }

    static LabelSource ofStored(String stream, LabelColumns columns) {
        var inputs = new ArrayList<Input>();
        for (String name : FIELDS) {
            for (String field : columns.storedFields(name))
                inputs.add(new Input(field, Reading.NON_EMPTY_TEXT));
        }
        inputs.add(new Input(LogEvent.SOURCE, Reading.NON_DEFAULT_SOURCE));
        return new LabelSource(inputs, stream, false);
    }
}
