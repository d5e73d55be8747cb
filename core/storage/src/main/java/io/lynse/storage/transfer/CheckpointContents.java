package io.lynse.storage.transfer;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.EpochEnd;

import java.util.List;
import java.util.Map;

/**
 * The state that a node will have after it installs a fetched checkpoint.
 *
 * @param firstLsn the first entry that the log contains or will contain
 * @param epochs the epoch ends of the log's entries and of the entry before them, in ascending
 *     order. The last one ends at {@code applied}.
 * @param applied the LSN up to which all entries are applied, and therefore committed
 * @param writes the write ids in the deduplication table with their LSNs, oldest first
 */
public record CheckpointContents(
        Lsn firstLsn, List<EpochEnd> epochs, Lsn applied, Map<WriteId, Lsn> writes) {}
