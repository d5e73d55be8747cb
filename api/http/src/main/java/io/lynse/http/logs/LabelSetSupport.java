package io.lynse.http.logs;

/** Reports whether every shard can send each label set of a query result once. */
public interface LabelSetSupport {
    boolean isEnabled();
}
