package io.lynse.http.auth;

import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

/** What the handler of one request has done, as far as it concerns the {@link AuditLog}. */
final class AuditMarks {
    private boolean adminAction;
    private boolean audited;
    private boolean deletesByFilter;
    private volatile @Nullable CollectionName collection;

    void markAdminAction() {
        adminAction = true;
    }

    void markAudited() {
        audited = true;
    }

    void markDeletionByFilter(CollectionName name) {
        deletesByFilter = true;
        collection = name;
    }

    /** Keeps the first name, which is the request's target. */
    void markUse(CollectionName name) {
        if (collection == null) collection = name;
    }

    boolean isAdminAction() {
        return adminAction;
    }

    /** Returns whether the handler has logged its own event. */
    boolean isAudited() {
        return audited;
    }

    boolean deletesByFilter() {
        return deletesByFilter;
    }

    @Nullable CollectionName collection() {
        return collection;
    }
}
