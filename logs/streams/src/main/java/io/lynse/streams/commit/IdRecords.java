package io.lynse.streams.commit;

import io.lynse.events.model.EventId;
import io.lynse.events.model.IdWindowSize;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The content of an id window at one moment. A record is an {@link EventId} and its arrival time,
 * in Unix seconds as an unsigned int. A read throws {@link CorruptIdsException} if it reaches a
 * corrupt file.
 *
 * <p>A <em>position</em> identifies a record while the replica is open, and is not stored.
 *
 * @param runs the runs that have the records, by their start. Neighbors can overlap.
 * @param first the position of the oldest record
 * @param end the position after the newest record
 * @param idsMax the size of the window
 */
public record IdRecords(List<IdRun> runs, long first, long end, int idsMax) {
    public static final int RECORD_BYTES = EventId.BYTES + Integer.BYTES;
    public static final IdRecords EMPTY =
            new IdRecords(List.of(), 0, 0, IdWindowSize.ORIGINAL.idsMax());

    public IdRecords {
        runs = List.copyOf(runs);
    }

    public int count() {
        return (int) (end - first);
    }

    public boolean isEmpty() {
        return first == end;
    }

    /** Returns whether an entry has set the size. Only such a window maps its files. */
    public boolean isResized() {
        return idsMax != IdWindowSize.ORIGINAL.idsMax();
    }

    /** Returns one record. */
    public ByteBuffer read(long position) {
        return runs.get(runAt(position)).read(position, position + 1);
    }

    /** Returns all records, oldest first, in buffers of a bounded size that are read on demand. */
    public Iterable<ByteBuffer> buffers() {
        return () ->
                LongStream.iterate(first, from -> from < end, this::bufferEnd)
                        .mapToObj(from -> runs.get(runAt(from)).read(from, bufferEnd(from)))
                        .iterator();
    }

    private long bufferEnd(long from) {
        return Math.min(Math.min(end, from + IdRun.HEAP_RECORDS), runs.get(runAt(from)).end());
    }

    public byte[] toBytes() {
        var bytes = ByteBuffer.allocate(count() * RECORD_BYTES);
        buffers().forEach(bytes::put);
        return bytes.array();
    }

    /** Returns the same records, without the runs that have left the window. */
    public IdRecords trim() {
        return !isEmpty() && runAt(first) == 0 ? this : slice(first, end);
    }

    /** Returns a range of the records, without the runs that it does not need. */
    public IdRecords slice(long from, long to) {
        assert first <= from && from <= to && to <= end : "the range is outside the window";
        return new IdRecords(
                from == to ? List.of() : runs.subList(runAt(from), runAt(to - 1) + 1),
                from,
                to,
                idsMax);
    }

    /** Returns the runs that are files. They are consecutive. */
    public List<IdRun> mappedRuns() {
        return runs.stream().filter(IdRun.Mapped.class::isInstance).toList();
    }

    /**
     * Returns the same records, but reads a range of them from files.
     *
     * @param files consecutive runs. No other file of these records may end after them.
     */
    public IdRecords withFiles(List<IdRun> files) {
        if (files.isEmpty()) return this;
        long filesEnd = files.getLast().end();
        var replaced = new ArrayList<IdRun>();
        for (IdRun run : runs) {
            if (run.start() < files.getFirst().start()) replaced.add(run);
        }
        replaced.addAll(files);
        for (IdRun run : runs) {
            if (run.start() >= filesEnd) {
                replaced.add(run);
            } else if (run.end() > filesEnd) {
                // The rest of a heap run shares its buffer, to which the window still appends.
                replaced.add(new IdRun.OnHeap(filesEnd, run.read(filesEnd, run.end())));
            }
        }
        return new IdRecords(replaced, first, end, idsMax).trim();
    }

    /** Returns the index of the last run that starts at or before a position. */
    private int runAt(long position) {
        int low = 0;
        for (int high = runs.size() - 1; low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (runs.get(middle).start() <= position) low = middle;
            else high = middle - 1;
        }
        return low;
    }
}
