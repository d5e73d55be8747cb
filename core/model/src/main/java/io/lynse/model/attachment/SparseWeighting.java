package io.lynse.model.attachment;

/** How a sparse search weights the components of its query. */
public enum SparseWeighting {
    /** The values are used as given. */
    NONE,
    /** Each value is multiplied by the inverse document frequency of its index. */
    IDF
}
