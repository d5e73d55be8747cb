package io.lynse.wire;

import io.lynse.model.capacity.Capacity;
import io.lynse.model.capacity.LimitedResource;
import io.lynse.wire.v1.CapacityReport;

import java.util.List;

/** Converts the capacities of a node to and from the messages of a probe. */
public final class CapacityWire {

    private CapacityWire() {}

    public static CapacityReport report(Capacity capacity) {
        return CapacityReport.newBuilder()
                .setResource(capacity.resource().toString())
                .setUsed(capacity.used())
                .setLimit(capacity.limit())
                .build();
    }

    /** Omits the resources that only a newer release knows. */
    public static List<Capacity> capacities(List<CapacityReport> reports) {
        return reports.stream()
                .flatMap(each ->
                        LimitedResource.named(each.getResource())
                                .map(resource -> capacity(resource, each))
                                .stream())
                .toList();
    }

    private static Capacity capacity(LimitedResource resource, CapacityReport report) {
        return new Capacity(resource, Capacity.THIS_NODE, report.getUsed(), report.getLimit());
    }
}
