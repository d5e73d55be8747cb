package io.lynse.events.model;

/**
 * Locates the text of consecutive events of a batch that have the same field names and types as the
 * event before them, and share its label set. A caller can then process one field of many events at
 * a time, without a {@link LogEvent}. An instance is reused from run to run. Not thread-safe.
 */
public final class EventRun {
    /** The text of this many typical events stays in the CPU's cache from field to field. */
    public static final int EVENTS_MAX = 64;

    public static final int FIELDS_MAX = 256;

    private byte[] bytes = {};
    private int[] tags = {};

    /** The offset and the length of each value. The values of one field are adjacent. */
    private int[] slices = {};

    private int fieldCount;
    private int ownFieldCount;

    /**
     * The index after the last event with the run's label set, and that set's part of {@link
     * #bytesOutsideRaw}.
     */
    private int labelSetEnd;

    private int labelSetBytes;

    private int rawOffset;
    private int rawLength;
    private int bytesOutsideRaw;

    /** Starts a run with the fields of an event. Returns false if the event has too many. */
    public boolean startAfter(EventBatch batch, int event) {
        bytes = batch.bytes();
        EventBatch.Reader in = batch.reader(event);
        ownFieldCount = readRawLine(in);
        EventBatch.Reader set = batch.hasLabelSets() ? batch.labelSetReader(event) : null;
        fieldCount = ownFieldCount + (set == null ? 0 : set.varint());
        if (fieldCount > FIELDS_MAX) return false;
        if (tags.length < fieldCount) {
            tags = new int[fieldCount];
            slices = new int[2 * EVENTS_MAX * fieldCount];
        }
        for (int field = 0; field < ownFieldCount; field++) {
            tags[field] = in.varint();
            int length = in.varint();
            if (isInRaw(field)) in.varint();
            else in.skip(length);
        }
        labelSetEnd = batch.labelSetEnd(event);
        labelSetBytes = 0;
        for (int field = ownFieldCount; set != null && field < fieldCount; field++) {
            tags[field] = set.varint();
            int length = set.varint();
            set.skip(length);
            labelSetBytes += length + 1;
        }
        return true;
    }

    /**
     * Locates the text of an event. Returns false if the event has other fields than the run.
     *
     * @param row the index under which the run keeps the values, below {@link #EVENTS_MAX}
     */
    public boolean read(EventBatch batch, int event, int row) {
        if (event >= labelSetEnd) return false;
        EventBatch.Reader in = batch.reader(event);
        if (readRawLine(in) != ownFieldCount) return false;
        bytesOutsideRaw = labelSetBytes;
        for (int field = 0; field < ownFieldCount; field++) {
            int tag = in.varint();
            if (tag != tags[field]) return false;
            int length = in.varint();
            int at = sliceIndex(row, field);
            if ((tag & EventBatch.IN_RAW) != 0) {
                slices[at] = rawOffset + in.varint();
            } else {
                slices[at] = in.skip(length);
                bytesOutsideRaw += length + 1;
            }
            slices[at + 1] = length;
        }
        return true;
    }

    /** Returns the event's number of fields. */
    private int readRawLine(EventBatch.Reader in) {
        in.skip(Long.BYTES);
        rawLength = in.varint();
        rawOffset = in.skip(rawLength);
        return in.varint();
    }

    private static int sliceIndex(int row, int field) {
        return 2 * (field * EVENTS_MAX + row);
    }

    /** Returns the array to which all offsets refer. */
    public byte[] bytes() {
        return bytes;
    }

    public int fieldCount() {
        return fieldCount;
    }

    public FieldType type(int field) {
        return FieldType.of(tags[field] & (EventBatch.IN_RAW - 1));
    }

    /**
     * Returns whether a field belongs to the label set. It then has the value of the event before
     * the run, and no {@link #offset} and {@link #length}.
     */
    public boolean isInLabelSet(int field) {
        return field >= ownFieldCount;
    }

    /** Returns whether the values of a field are slices of their raw lines. */
    public boolean isInRaw(int field) {
        return (tags[field] & EventBatch.IN_RAW) != 0;
    }

    public int offset(int row, int field) {
        return slices[sliceIndex(row, field)];
    }

    public int length(int row, int field) {
        return slices[sliceIndex(row, field) + 1];
    }

    /** Returns the offset of the raw line that was read last. */
    public int rawOffset() {
        return rawOffset;
    }

    /**
     * Returns the length plus 1 of each value that the last event has outside its raw line, summed.
     */
    public int bytesOutsideRaw() {
        return bytesOutsideRaw;
    }

    /** Returns the length of the raw line that was read last. */
    public int rawLength() {
        return rawLength;
    }
}
