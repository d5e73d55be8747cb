package io.lynse.engine;

import io.lynse.engine.apply.Entry;
import io.lynse.model.Lsn;

/** Told what the rows sum up to at each {@link Entry.SumRows} that is applied, on a thread of its own. Those that are overtaken are left out. */
public interface SumListener {

    void summed(Lsn lsn, StateSum sum);
}
