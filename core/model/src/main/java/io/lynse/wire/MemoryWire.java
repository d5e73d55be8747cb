package io.lynse.wire;

import io.lynse.memory.MemoryUsage;
import io.lynse.wire.v1.MemoryRegionReport;
import io.lynse.wire.v1.MemoryShareReport;

import java.util.List;

/** Converts the use of the memory plan to and from its messages. */
public final class MemoryWire {

    private MemoryWire() {}

    public static List<MemoryRegionReport> reports(List<MemoryUsage> regions) {
        return regions.stream().map(MemoryWire::report).toList();
    }

    public static List<MemoryUsage> usage(List<MemoryRegionReport> reports) {
        return reports.stream().map(MemoryWire::usage).toList();
    }

    private static MemoryRegionReport report(MemoryUsage region) {
        var report =
                MemoryRegionReport.newBuilder()
                        .setRegion(region.region())
                        .setMaxBytes(region.bytesMax());
        for (MemoryUsage.Share share : region.shares()) {
            report.addSharesBuilder()
                    .setName(share.name())
                    .setUsedBytes(share.usedBytes())
                    .setReservedBytes(share.reservedBytes())
                    .setMaxBytes(share.bytesMax())
                    .setRefusals(share.refusals());
        }
        return report.build();
    }

    private static MemoryUsage usage(MemoryRegionReport report) {
        return new MemoryUsage(
                report.getRegion(),
                report.getMaxBytes(),
                report.getSharesList().stream().map(MemoryWire::share).toList());
    }

    private static MemoryUsage.Share share(MemoryShareReport report) {
        return new MemoryUsage.Share(
                report.getName(),
                report.getUsedBytes(),
                report.getReservedBytes(),
                report.getMaxBytes(),
                report.getRefusals());
    }
}
