package io.lynse.storage.integrity;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.StateChecksum;

/**
 * Receives the checksum at each applied checksum entry, on the checksum thread. Superseded entries
 * are skipped.
 */
public interface ChecksumListener {

    void onChecksum(Lsn lsn, StateChecksum checksum);
}
