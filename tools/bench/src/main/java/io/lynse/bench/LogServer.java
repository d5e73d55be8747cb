package io.lynse.bench;

import tools.jackson.databind.JsonNode;

import java.io.IOException;

/** A server that the log benchmark measures. Thread-safe. */
interface LogServer {

    /**
     * Stores a batch of JSON lines.
     *
     * @param load the number of the load, from 0. Queries read only the events of load 0.
     */
    void ingest(int load, int batch, byte[] lines) throws IOException, InterruptedException;

    /** Makes the events of a load searchable, and returns their number. */
    long countEvents(int load) throws IOException;

    /** Runs a query in the server's own language, and returns the parsed result. */
    JsonNode query(String text) throws IOException;
}
