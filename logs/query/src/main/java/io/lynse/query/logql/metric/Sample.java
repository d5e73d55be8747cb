package io.lynse.query.logql.metric;

import io.lynse.query.logql.label.Labels;

/** The value of one series at one step. */
record Sample(Labels labels, double value) {}
