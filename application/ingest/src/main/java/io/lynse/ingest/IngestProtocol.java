package io.lynse.ingest;

/** The protocols by which events arrive. */
public enum IngestProtocol {
    RAW,
    JSON,
    ELASTICSEARCH,
    HEC,
    OTLP,
    LOKI,
    SYSLOG
}
