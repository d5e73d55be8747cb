package io.lynse.storage.apply;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.entry.WriteId;

/** Notified of every applied entry, in LSN order, on the apply thread. Callbacks must be fast. */
public interface AppliedListener {

    /**
     * @param writeId the write id of the entry's request, or {@link WriteId#NONE}
     * @param resultCached whether a retry of the request returns this entry's cached result
     */
    void applied(Lsn lsn, WriteId writeId, boolean resultCached);
}
