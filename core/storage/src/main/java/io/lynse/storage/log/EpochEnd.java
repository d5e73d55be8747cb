package io.lynse.storage.log;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

/**
 * The end of an epoch in this log. Members compare these pairs to find where their logs diverge
 * before one log is truncated.
 *
 * @param last the LSN of the epoch's last entry
 */
public record EpochEnd(Epoch epoch, Lsn last) {}
