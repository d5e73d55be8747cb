package io.lynse.engine.vector.hnsw.merge;

import org.apache.lucene.index.MergePolicy.MergeAbortedException;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;

import java.io.IOException;
import java.util.function.Function;

/**
 * Applies {@link MergeDirectory} to the compound file of a merge. Lucene writes that file to the
 * writer's own directory, so a full disk would otherwise close the writer.
 */
public final class CompoundMergeDirectory extends FilterDirectory {

    /** Aborts the merge of the current thread. */
    static final ScopedValue<Function<IOException, MergeAbortedException>> ON_WRITE_ERROR =
            ScopedValue.newInstance();

    public CompoundMergeDirectory(Directory in) {
        super(in);
    }

    @Override
    public IndexOutput createOutput(String name, IOContext context) throws IOException {
        boolean isCompoundMerge =
                ON_WRITE_ERROR.isBound()
                        && context.context() == IOContext.Context.MERGE
                        && (name.endsWith(".cfs") || name.endsWith(".cfe"));
        Directory target = isCompoundMerge ? new MergeDirectory(in, ON_WRITE_ERROR.get()) : in;
        return target.createOutput(name, context);
    }
}
