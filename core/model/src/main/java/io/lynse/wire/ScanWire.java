package io.lynse.wire;

import io.grpc.Metadata;
import io.grpc.protobuf.ProtoUtils;
import io.lynse.model.UnindexedScans;
import io.lynse.wire.v1.ScanReport;

/** Carries a query's {@link UnindexedScans} from a shard to the coordinator. */
public final class ScanWire {

    /** Only a call that has scanned ends with this trailer. */
    public static final Metadata.Key<ScanReport> TRAILER =
            Metadata.Key.of(
                    "lynse-scans-bin",
                    ProtoUtils.metadataMarshaller(ScanReport.getDefaultInstance()));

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
}
