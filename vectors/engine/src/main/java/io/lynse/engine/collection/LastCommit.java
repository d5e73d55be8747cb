package io.lynse.engine.collection;

import io.lynse.model.cluster.Lsn;

import java.util.List;

/** The latest commit of an open collection. Unlike Lucene's commit, it retains no writer. */
record LastCommit(long generation, Lsn lsn, List<String> fileNames) {}
