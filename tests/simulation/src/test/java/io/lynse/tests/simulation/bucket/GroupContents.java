package io.lynse.tests.simulation.bucket;

import io.lynse.objectstore.layout.BlockList;
import io.lynse.objectstore.layout.BlockPages;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.policy.PackPolicy;
import io.lynse.objectstore.policy.PackPolicy.FileKind;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;

/**
 * The state of a shard group after one log entry. An event is a number that is unique in the run,
 * so events differ even if a forced promotion reuses their sequence numbers.
 *
 * @param id unique in the run. The catalog file of a checkpoint contains it.
 */
record GroupContents(long id, long lsn, long lastSequence, List<SimBlock> blocks) {
    static final GroupContents EMPTY = new GroupContents(0, 0, 0, List.of());
    static final String CATALOG = "catalog";
    static final String STREAMS = "collections/9/";
    static final PackPolicy PACKS = new PackPolicy(GroupContents::kind);
    private static final int BLOCK_EVENTS = 4;

    /** The number of segments that a block counts as, so that a page has two or three blocks. */
    private static final int BLOCK_WEIGHT = 400;

    /**
     * @param segments empty while the block is local
     */
    record SimBlock(long firstSequence, List<Long> events, List<ManifestSegment> segments) {
        boolean isSealed() {
            return events.size() >= BLOCK_EVENTS;
        }

        boolean isLocal() {
            return segments.isEmpty();
        }

        /** Returns a number that identifies the block in all histories. */
        long identity() {
            return events.getFirst();
        }
    }

    /** Appends one event, which has the value of the entry's id. */
    GroupContents append(long entry) {
        var next = new ArrayList<>(blocks);
        SimBlock open =
                next.isEmpty() || next.getLast().isSealed()
                        ? new SimBlock(lastSequence + 1, List.of(), List.of())
                        : next.removeLast();
        var events = new ArrayList<>(open.events());
        events.add(entry);
        next.add(new SimBlock(open.firstSequence(), events, List.of()));
        return new GroupContents(entry, lsn + 1, lastSequence + 1, next);
    }

    /** Drops the oldest blocks. */
    GroupContents expire(long entry, int blocksKept) {
        int dropped = Math.max(0, blocks.size() - blocksKept);
        return new GroupContents(
                entry, lsn + 1, lastSequence, List.copyOf(blocks.subList(dropped, blocks.size())));
    }

    /** Records the keys of a block, unless the block has expired or already has keys. */
    GroupContents offload(long entry, long firstSequence, List<ManifestSegment> segments) {
        var next = new ArrayList<>(blocks);
        next.replaceAll(block ->
                block.firstSequence() == firstSequence && block.isLocal()
                        ? new SimBlock(firstSequence, block.events(), segments)
                        : block);
        return new GroupContents(entry, lsn + 1, lastSequence, next);
    }

    /** Returns the files of a checkpoint, by path. */
    Map<String, byte[]> files() {
        var files = new LinkedHashMap<String, byte[]>();
        files.put(CATALOG, encode(List.of(id)));
        // This file returns to earlier contents, so an upload could reuse a dropped key.
        files.put("collections/1/vectors", encode(List.of(lsn / 16 % 2)));
        // This file outlives the other one, which leaves dead space in their pack.
        files.put("collections/1/ids", encode(List.of(lsn / 48)));
        for (SimBlock block : blocks) {
            if (block.isLocal()) files.put(STREAMS + block.identity(), encode(block.events()));
        }
        return files;
    }

    byte[] content(PlannedObject object) {
        Map<String, byte[]> files = files();
        ByteBuffer content = ByteBuffer.allocate((int) object.bytes());
        object.files().forEach(file -> content.put(Objects.requireNonNull(files.get(file.path()))));
        return content.array();
    }

    List<CheckpointFileInfo> checkpointFiles() {
        var files = new ArrayList<CheckpointFileInfo>();
        files().forEach((path, bytes) ->
                files.add(new CheckpointFileInfo(path, bytes.length, bytes.length, crc32(bytes))));
        return files;
    }

    List<ManifestBlock> manifestBlocks() {
        return blocks.stream()
                .map(block -> new ManifestBlock("logs", block.firstSequence(), block.segments()))
                .toList();
    }

    /** Returns the lists of the blocks in the store. */
    List<BlockList> blockLists() {
        List<ManifestBlock> remote =
                manifestBlocks().stream().filter(block -> !block.isLocal()).toList();
        return BlockPages.divide(remote, ManifestBlock::firstSequence, _ -> BLOCK_WEIGHT).stream()
                .map(BlockList::of)
                .toList();
    }

    private static FileKind kind(CheckpointFileInfo file) {
        if (file.isBlockList()) return FileKind.SEPARATE;
        return file.path().startsWith(STREAMS) ? FileKind.EVENTS : FileKind.ROWS;
    }

    List<Long> events() {
        return blocks.stream().flatMap(block -> block.events().stream()).toList();
    }

    /** Returns the keys of the blocks in the store. */
    List<String> keys() {
        var keys = new ArrayList<String>();
        blocks.forEach(block -> block.segments().forEach(segment -> keys.add(segment.key())));
        return keys;
    }

    static byte[] encode(List<Long> numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(bytes::putLong);
        return bytes.array();
    }

    static List<Long> decode(byte[] bytes) {
        var numbers = new ArrayList<Long>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) numbers.add(in.getLong());
        return numbers;
    }

    static int crc32(byte[] bytes) {
        var crc = new CRC32();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
