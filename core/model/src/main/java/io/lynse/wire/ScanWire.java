package io.lynse.wire;

import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.request.StoreReads;
import io.lynse.model.request.UnindexedScans;
import io.lynse.wire.v1.PlanReport;
import io.lynse.wire.v1.ScanReport;
import io.lynse.wire.v1.StoreReadReport;

import org.jspecify.annotations.Nullable;

/**
 * Carries a query's {@link UnindexedScans}, {@link StoreReads} and {@link SearchProfile} from a
 * shard to the coordinator.
 */
public final class ScanWire {

    /** Only a call that has scanned ends with this trailer. */
    public static final Metadata.Key<ScanReport> TRAILER =
            Metadata.Key.of(
                    "lynse-scans-bin",
                    ProtoUtils.metadataMarshaller(ScanReport.getDefaultInstance()));

    /** A call with this header ends with {@link #PLAN_TRAILER}. */
    public static final Metadata.Key<String> PROFILE_HEADER =
            Metadata.Key.of("lynse-profile", Metadata.ASCII_STRING_MARSHALLER);

    public static final Metadata.Key<PlanReport> PLAN_TRAILER =
            Metadata.Key.of(
                    "lynse-plan-bin",
                    ProtoUtils.metadataMarshaller(PlanReport.getDefaultInstance()));

    /** Only a call that has read from the object store ends with this trailer. */
    public static final Metadata.Key<StoreReadReport> STORE_READS_TRAILER =
            Metadata.Key.of(
                    "lynse-store-reads-bin",
                    ProtoUtils.metadataMarshaller(StoreReadReport.getDefaultInstance()));

    private ScanWire() {}

    public static ScanReport encode(UnindexedScans scans) {
        return ScanReport.newBuilder()
                .setRows(scans.rows())
                .addAllMissingIndexes(scans.missingIndexes())
                .build();
    }

    public static UnindexedScans decode(ScanReport report) {
        return new UnindexedScans(report.getRows(), report.getMissingIndexesList());
    }

    public static StoreReadReport encodeStoreReads(StoreReads reads) {
        return StoreReadReport.newBuilder().setGets(reads.gets()).setBytes(reads.bytes()).build();
    }

    public static StoreReads decodeStoreReads(StoreReadReport report) {
        return new StoreReads(report.getGets(), report.getBytes());
    }

    public static PlanReport encodePlan(SearchProfile profile) {
        var report = PlanReport.newBuilder().setComplete(profile.isComplete());
        for (SearchProfile.Step step : profile.steps()) {
            report.addStepsBuilder()
                    .setOperation(step.operation())
                    .setTarget(step.target())
                    .setMethod(step.method())
                    .setParts(step.parts())
                    .setRows(step.rows())
                    .setRowsRead(step.rowsRead());
        }
        return report.build();
    }

    /** Adds a shard's report to a profile. The report is null if the shard sent none. */
    public static void addPlan(@Nullable PlanReport report, SearchProfile profile) {
        if (report == null || !report.getComplete()) profile.markIncomplete();
        if (report == null) return;
        for (PlanReport.Step step : report.getStepsList()) {
            profile.add(
                    new SearchProfile.Step(
                            step.getOperation(),
                            step.getTarget(),
                            step.getMethod(),
                            step.getParts(),
                            step.getRows(),
                            step.getRowsRead()));
        }
    }
}
