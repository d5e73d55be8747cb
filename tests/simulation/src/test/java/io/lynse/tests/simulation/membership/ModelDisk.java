package io.lynse.tests.simulation.membership;

import io.lynse.model.cluster.HostDisk;
import io.lynse.storage.disk.DiskBudget;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.membership.Directory.Replica;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The disk of a host. The production {@link DiskBudget} admits the checkpoint transfers. */
final class ModelDisk implements DiskSpace {

    private static final long TRANSFER_STEP_BYTES = 8L << 20;

    final Watermarks watermarks;
    private final ModelHost host;
    private final long totalBytes;
    private DiskBudget budget = new DiskBudget();

    /** The value of {@link #everFilledBytes} at the start of each running transfer, by URI. */
    private final Map<String, Long> transfers = new HashMap<>();

    private long otherFileBytes;
    private long everFilledBytes;

    ModelDisk(ModelHost host, long totalBytes) {
        this.host = host;
        this.totalBytes = totalBytes;
        watermarks = Watermarks.of(totalBytes);
    }

    @Override
    public long freeBytes() {
        return totalBytes - otherFileBytes - host.directory.bytes();
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    /** Adds files of other programs until at most the given space is free. */
    void fill(long freeBytes) {
        long added = Math.max(0, freeBytes() - freeBytes);
        otherFileBytes += added;
        everFilledBytes += added;
    }

    void deleteOtherFiles() {
        otherFileBytes = 0;
    }

    /** Returns what the host reports to the placement. */
    HostDisk report() {
        var memberBytes = new HashMap<String, Long>();
        host.directory.replicas.forEach((uri, replica) ->
                memberBytes.put(nameOf(uri), replica.bytes + budget.reservedBytes(pathOf(uri))));
        return new HostDisk(
                totalBytes,
                freeBytes() - budget.reservedBytes() - watermarks.softFreeBytes(),
                memberBytes);
    }

    /** Receives the next part of a checkpoint. Returns false if the budget refuses the transfer. */
    boolean receive(String uri, Replica replica, long checkpointBytes) {
        if (!transfers.containsKey(uri)) {
            if (budget.reserve(pathOf(uri), () -> checkpointBytes - replica.bytes, this, watermarks)
                    > 0) return false;
            transfers.put(uri, everFilledBytes);
        }
        long step = Math.min(TRANSFER_STEP_BYTES, checkpointBytes - replica.bytes);
        replica.bytes += Math.min(step, freeBytes());
        long filledMeanwhile = everFilledBytes - transfers.getOrDefault(uri, 0L);
        if (freeBytes() + filledMeanwhile < watermarks.hardFreeBytes()) {
            throw new Violation(
                    "no copy passes the hard watermark", uri + " leaves " + freeBytes() + " bytes");
        }
        if (replica.bytes == checkpointBytes) endTransfer(uri);
        return true;
    }

    void endTransfer(String uri) {
        transfers.remove(uri);
        budget.release(pathOf(uri));
    }

    void endAllTransfers() {
        transfers.clear();
        budget = new DiskBudget();
    }

    static String nameOf(String uri) {
        return uri.substring(uri.lastIndexOf('/') + 1);
    }

    private static Path pathOf(String uri) {
        return Path.of(nameOf(uri));
    }
}
