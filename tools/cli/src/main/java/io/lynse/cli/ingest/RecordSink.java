package io.lynse.cli.ingest;

import io.lynse.events.extract.EpochTimes;

import java.util.Map;

/** Receives the records of one input. */
interface RecordSink {

    /**
     * Receives an event.
     *
     * @param line the line at which the record starts
     * @param timeNanos the event's time, or {@link EpochTimes#NONE} if the server finds it in the
     *     text
     * @param fields fields besides the ones that the server extracts from the text
     */
    void add(long line, String text, long timeNanos, Map<String, String> fields);

    /** Receives the reason why a record is not stored, as a clause that follows "because". */
    void skip(long line, String reason);

    /** Receives a message about how the input is read. */
    void note(String message);
}
