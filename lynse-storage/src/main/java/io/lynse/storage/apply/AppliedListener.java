package io.lynse.storage.apply;

import io.lynse.model.Lsn;
import io.lynse.storage.entry.WriteId;

/** Told of every entry that is applied, in LSN order, by the thread that applies. It must be quick. */
public interface AppliedListener {

    /**
     * @param writeId    of its request; {@link WriteId#NONE}: it has none
     * @param remembered whether the request, when it comes again, is answered by what the entry did
     */
    void applied(Lsn lsn, WriteId writeId, boolean remembered);
}
