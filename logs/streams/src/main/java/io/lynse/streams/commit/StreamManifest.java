package io.lynse.streams.commit;

import io.lynse.model.Checksums;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.version.ProductVersion;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.streams.commit.BlockFile.StreamBlock;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.segment.SequenceSet;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The streams of a replica after one log entry. Numbers are big-endian, and a list starts with its
 * length as an int.
 *
 * <pre>
 * manifest = "LYNSESTM" version(int) generation lsn lastSequence [stream] ids erasureLsn ids
 *            [block file] crc32c(int)
 * block file = id bytes(int) crc32(int) events minTimeNanos maxTimeNanos
 * ids      = idsMax(int) [byte of the tail] [id file]
 * id file  = id bytes(int) crc32(int) liveBytes(int)
 * stream   = name(length as a short, then ASCII) [block]
 * block    = firstSequence firstArrivalMillis lastArrivalMillis sealed(byte) [segment] [object]
 *            [deleted] hasSummary(byte) {@link SummaryObject}(if it has one)
 * segment  = id {@link SegmentDescription}
 * object   = key(length as a short, then modified UTF-8) {@link SegmentDescription}
 * deleted  = lsn rawBytes eventHash [distance or length of a run]
 * </pre>
 *
 * A {@link BlockFile} consists of the version(int) of its blocks, and [name block]. The manifest
 * omits these blocks from their streams.
 *
 * <p>Other numbers are longs. The checksum covers all bytes before it. Version 7 has no idsMax,
 * version 6 also has no summaries and no block files, version 5 also has no id files, version 4
 * also has no content ids, version 3 also has no erasure LSN and no deleted events, version 2 also
 * has no ids, and version 1 also has no object lists. The lowest sufficient version is written, so
 * that older builds can open the manifest.
 *
 * @param lsn the manifest contains every entry up to this LSN, and no later one
 * @param eventIds the window of the ids that senders give
 * @param contentIds the window of content ids
 * @param erasureLsn the last entry that deleted events or dropped a stream, or {@link Lsn#NONE}
 * @param logLayout whether files may have the formats of {@link
 *     io.lynse.model.version.FormatLevel#LOG_LAYOUT}. Version 6 records this.
 * @param blockSummaries the same for the level BLOCK_SUMMARIES and version 7
 * @param blockFiles empty, or the files with all remote blocks. {@code streams} includes those
 *     blocks.
 */
public record StreamManifest(
        long generation,
        Lsn lsn,
        long lastSequence,
        List<ListedStream> streams,
        SavedIds eventIds,
        SavedIds contentIds,
        Lsn erasureLsn,
        boolean logLayout,
        boolean blockSummaries,
        List<BlockFile> blockFiles) {
    public record ListedStream(String name, List<ListedBlock> blocks) {}

    /** A local block has only segments, and a remote block has only objects. */
    public record ListedBlock(
            long firstSequence,
            long firstArrivalMillis,
            long lastArrivalMillis,
            boolean sealed,
            List<ListedSegment> segments,
            List<SegmentObject> objects,
            List<DeletedEvents> deleted,
            @Nullable SummaryObject summary) {}

    /**
     * A segment file.
     *
     * @param id a random number, so that a file name never refers to different contents, even after
     *     a checkpoint transfer replaces the directory
     */
    public record ListedSegment(long id, SegmentDescription description) {
        public String fileName() {
            return fileName(id);
        }

        public static String fileName(long id) {
            return HexFormat.of().toHexDigits(id) + ".seg";
        }
    }

    private static final byte[] MAGIC = "LYNSESTM".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION_LOCAL = 1;
    private static final int VERSION_REMOTE = 2;
    private static final int VERSION_IDS = 3;
    private static final int VERSION_ERASURE = 4;
    private static final int VERSION_CONTENT_IDS = 5;
    private static final int VERSION_LOG_LAYOUT = 6;
    private static final int VERSION_BLOCK_SUMMARIES = 7;
    private static final int VERSION_ID_WINDOW_SIZES = 8;

    public Stream<ListedBlock> blocks() {
        return streams.stream().flatMap(stream -> stream.blocks.stream());
    }

    public List<ListedSegment> segments() {
        return blocks().flatMap(block -> block.segments.stream()).toList();
    }

    List<SavedIds.IdFile> idFiles() {
        return Stream.concat(eventIds.files().stream(), contentIds.files().stream()).toList();
    }

    byte[] encode() throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.write(MAGIC);
        boolean hasRemote = blocks().anyMatch(block -> !block.objects.isEmpty());
        int version =
                !eventIds.records().isEmpty()
                        ? VERSION_IDS
                        : hasRemote ? VERSION_REMOTE : VERSION_LOCAL;
        if (!erasureLsn.equals(Lsn.NONE)) version = VERSION_ERASURE;
        if (!contentIds.records().isEmpty()) version = VERSION_CONTENT_IDS;
        if (logLayout) version = VERSION_LOG_LAYOUT;
        if (blockSummaries) version = VERSION_BLOCK_SUMMARIES;
        boolean withSizes = eventIds.records().isResized() || contentIds.records().isResized();
        assert blockSummaries || !withSizes : "version 8 implies the formats of version 7";
        if (withSizes) version = VERSION_ID_WINDOW_SIZES;
        out.writeInt(version);
        out.writeLong(generation);
        out.writeLong(lsn.value());
        out.writeLong(lastSequence);
        out.writeInt(streams.size());
        for (ListedStream stream : streams) {
            out.writeUTF(stream.name);
            List<ListedBlock> inline =
                    stream.blocks.stream()
                            .filter(block -> blockFiles.isEmpty() || block.objects.isEmpty())
                            .toList();
            out.writeInt(inline.size());
            for (ListedBlock block : inline) write(block, version, out);
        }
        if (version >= VERSION_IDS) eventIds.writeTo(out, logLayout, withSizes);
        if (version >= VERSION_ERASURE) out.writeLong(erasureLsn.value());
        if (version >= VERSION_CONTENT_IDS) contentIds.writeTo(out, logLayout, withSizes);
        if (version >= VERSION_BLOCK_SUMMARIES) {
            out.writeInt(blockFiles.size());
            for (BlockFile file : blockFiles) file.writeTo(out);
        }
        out.writeInt(Checksums.crc32c(bytes.toByteArray(), 0, bytes.size()));
        return bytes.toByteArray();
    }

    /** Returns the content of a block file. */
    static byte[] encodeBlocks(List<StreamBlock> blocks) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeInt(VERSION_BLOCK_SUMMARIES);
        out.writeInt(blocks.size());
        for (StreamBlock each : blocks) {
            out.writeUTF(each.stream());
            write(each.block(), VERSION_BLOCK_SUMMARIES, out);
        }
        return bytes.toByteArray();
    }

    /** Decodes a verified block file, whose version is never above that of its manifest. */
    static List<StreamBlock> decodeBlocks(byte[] bytes) throws IOException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        int version = in.readInt();
        var blocks = new ArrayList<StreamBlock>();
        for (int count = in.readInt(); count > 0; count--)
            blocks.add(new StreamBlock(in.readUTF(), readBlock(in, version)));
        return blocks;
    }

    private static void write(List<DeletedEvents> deleted, DataOutputStream out)
            throws IOException {
        out.writeInt(deleted.size());
        for (DeletedEvents each : deleted) {
            out.writeLong(each.lsn().value());
            out.writeLong(each.rawBytes());
            out.writeLong(each.eventHash());
            long[] deltas = each.sequences().deltas();
            out.writeInt(deltas.length);
            for (long delta : deltas) out.writeLong(delta);
        }
    }

    private static void write(ListedBlock block, int version, DataOutputStream out)
            throws IOException {
        out.writeLong(block.firstSequence);
        out.writeLong(block.firstArrivalMillis);
        out.writeLong(block.lastArrivalMillis);
        out.writeBoolean(block.sealed);
        out.writeInt(block.segments.size());
        for (ListedSegment segment : block.segments) {
            out.writeLong(segment.id);
            segment.description.writeTo(out);
        }
        if (version < VERSION_REMOTE) return;
        out.writeInt(block.objects.size());
        for (SegmentObject object : block.objects) {
            out.writeUTF(object.key());
            object.description().writeTo(out);
        }
        if (version >= VERSION_ERASURE) write(block.deleted, out);
        if (version < VERSION_BLOCK_SUMMARIES) return;
        out.writeBoolean(block.summary != null);
        if (block.summary != null) block.summary.writeTo(out);
    }

    /**
     * Decodes a manifest, and reads its id files and block files.
     *
     * @param isLost see {@link SavedIds#readFrom}
     * @throws IOException if the bytes or one of those files are corrupt
     * @throws StorageOpenException if a newer version of Lynse wrote them
     */
    static StreamManifest decode(byte[] bytes, Path file, Predicate<String> isLost)
            throws IOException {
        int end = bytes.length - Integer.BYTES;
        if (end < MAGIC.length
                || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
                || ByteBuffer.wrap(bytes).getInt(end) != Checksums.crc32c(bytes, 0, end)) {
            throw new IOException("the manifest " + file + " is corrupt (checksum mismatch)");
        }
        var in =
                new DataInputStream(
                        new ByteArrayInputStream(bytes, MAGIC.length, end - MAGIC.length));
        int version = in.readInt();
        if (version < VERSION_LOCAL || version > VERSION_ID_WINDOW_SIZES) {
            throw new StorageOpenException(
                    ProductVersion.cannotRead("the manifest " + file, version));
        }
        long generation = in.readLong();
        var lsn = new Lsn(in.readLong());
        long lastSequence = in.readLong();
        var streams = new ArrayList<ListedStream>();
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            String name = in.readUTF();
            var blocks = new ArrayList<ListedBlock>();
            for (int count = in.readInt(); count > 0; count--) blocks.add(readBlock(in, version));
            streams.add(new ListedStream(name, blocks));
        }
        boolean logLayout = version >= VERSION_LOG_LAYOUT;
        boolean withSizes = version >= VERSION_ID_WINDOW_SIZES;
        SavedIds ids =
                version >= VERSION_IDS
                        ? SavedIds.readFrom(in, logLayout, withSizes, file, isLost)
                        : SavedIds.EMPTY;
        Lsn erasureLsn = version >= VERSION_ERASURE ? new Lsn(in.readLong()) : Lsn.NONE;
        SavedIds contentIds =
                version >= VERSION_CONTENT_IDS
                        ? SavedIds.readFrom(in, logLayout, withSizes, file, isLost)
                        : SavedIds.EMPTY;
        boolean blockSummaries = version >= VERSION_BLOCK_SUMMARIES;
        var blockFiles = new ArrayList<BlockFile>();
        for (int count = blockSummaries ? in.readInt() : 0; count > 0; count--)
            blockFiles.add(BlockFile.readFrom(in, file, isLost));
        return new StreamManifest(
                generation,
                lsn,
                lastSequence,
                BlockFile.addTo(streams, blockFiles),
                ids,
                contentIds,
                erasureLsn,
                logLayout,
                blockSummaries,
                blockFiles);
    }

    private static ListedBlock readBlock(DataInputStream in, int version) throws IOException {
        long firstSequence = in.readLong();
        long firstArrivalMillis = in.readLong();
        long lastArrivalMillis = in.readLong();
        boolean sealed = in.readBoolean();
        var segments = new ArrayList<ListedSegment>();
        for (int count = in.readInt(); count > 0; count--) {
            segments.add(new ListedSegment(in.readLong(), SegmentDescription.readFrom(in)));
        }
        var objects = new ArrayList<SegmentObject>();
        for (int count = version >= VERSION_REMOTE ? in.readInt() : 0; count > 0; count--) {
            objects.add(new SegmentObject(in.readUTF(), SegmentDescription.readFrom(in)));
        }
        var deleted = new ArrayList<DeletedEvents>();
        for (int count = version >= VERSION_ERASURE ? in.readInt() : 0; count > 0; count--)
            deleted.add(readDeleted(in));
        return new ListedBlock(
                firstSequence,
                firstArrivalMillis,
                lastArrivalMillis,
                sealed,
                segments,
                objects,
                deleted,
                version >= VERSION_BLOCK_SUMMARIES && in.readBoolean()
                        ? SummaryObject.readFrom(in)
                        : null);
    }

    private static DeletedEvents readDeleted(DataInputStream in) throws IOException {
        var lsn = new Lsn(in.readLong());
        long rawBytes = in.readLong();
        long eventHash = in.readLong();
        var deltas = new long[in.readInt()];
        for (int i = 0; i < deltas.length; i++) deltas[i] = in.readLong();
        return new DeletedEvents(lsn, SequenceSet.fromDeltas(deltas), rawBytes, eventHash);
    }
}
