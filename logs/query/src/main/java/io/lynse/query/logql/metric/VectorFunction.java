package io.lynse.query.logql.metric;

/** The functions across the series of one step. */
public enum VectorFunction {
    SUM,
    AVG,
    MIN,
    MAX,
    COUNT,
    STDDEV,
    STDVAR,
    TOPK,
    BOTTOMK,
    SORT,
    SORT_DESC;

    public boolean takesCount() {
        return this == TOPK || this == BOTTOMK;
    }

    public boolean onlySorts() {
        return this == SORT || this == SORT_DESC;
    }
}
