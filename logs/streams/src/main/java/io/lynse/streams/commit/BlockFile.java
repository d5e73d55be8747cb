package io.lynse.streams.commit;

import io.lynse.model.Checksums;
import io.lynse.objectstore.layout.BlockPages;
import io.lynse.streams.commit.StreamManifest.ListedBlock;
import io.lynse.streams.commit.StreamManifest.ListedStream;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * An immutable file with one {@linkplain BlockPages page} of remote blocks. Consecutive commits
 * share the file until one of its blocks changes. {@link StreamManifest} describes the format.
 *
 * @param id a random number, so that a name never refers to different contents
 * @param events the events in the blocks' segments. The manifest records them and their time range,
 *     so that a restore can describe the loss of the file.
 * @param blocks empty if the file is lost
 */
public record BlockFile(
        long id,
        int bytes,
        int crc32,
        long events,
        long minTimeNanos,
        long maxTimeNanos,
        List<StreamBlock> blocks) {
    public static final String FILE_SUFFIX = ".blocks";

    /** A remote block, and the name of its stream. */
    public record StreamBlock(String stream, ListedBlock block) {}

    public String fileName() {
        return fileName(id);
    }

    private static String fileName(long id) {
        return HexFormat.of().toHexDigits(id) + FILE_SUFFIX;
    }

    /**
     * Returns fsynced files with all remote blocks of the streams. Writes only the pages that have
     * changed.
     *
     * @param reusable the files of the last commit
     * @param retained receives the names of the new files, which the caller must release even after
     *     a failure
     */
    public static List<BlockFile> save(
            List<ListedStream> streams,
            List<BlockFile> reusable,
            StreamDirectory directory,
            List<String> retained)
            throws IOException {
        var remote = new ArrayList<StreamBlock>();
        for (ListedStream stream : streams) {
            for (ListedBlock block : stream.blocks()) {
                if (!block.objects().isEmpty()) remote.add(new StreamBlock(stream.name(), block));
            }
        }
        var byFirstBlock = new HashMap<Long, BlockFile>();
        reusable.forEach(
                file -> byFirstBlock.put(file.blocks.getFirst().block.firstSequence(), file));
        var files = new ArrayList<BlockFile>();
        for (List<StreamBlock> page :
                BlockPages.divide(
                        remote,
                        each -> each.block.firstSequence(),
                        each -> each.block.objects().size())) {
            BlockFile earlier = byFirstBlock.get(page.getFirst().block.firstSequence());
            files.add(
                    earlier != null && earlier.blocks.equals(page)
                            ? earlier
                            : write(page, directory, retained));
        }
        return files;
    }

    private static BlockFile write(
            List<StreamBlock> page, StreamDirectory directory, List<String> retained)
            throws IOException {
        byte[] content = StreamManifest.encodeBlocks(page);
        long id = ThreadLocalRandom.current().nextLong();
        directory.writeRetained(fileName(id), content, retained);
        List<SegmentDescription> segments =
                page.stream()
                        .flatMap(each -> each.block.objects().stream())
                        .map(SegmentObject::description)
                        .toList();
        return new BlockFile(
                id,
                content.length,
                Checksums.crc32(content),
                segments.stream().mapToLong(SegmentDescription::events).sum(),
                segments.stream().mapToLong(SegmentDescription::minTimeNanos).min().orElseThrow(),
                segments.stream().mapToLong(SegmentDescription::maxTimeNanos).max().orElseThrow(),
                page);
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(id);
        out.writeInt(bytes);
        out.writeInt(crc32);
        out.writeLong(events);
        out.writeLong(minTimeNanos);
        out.writeLong(maxTimeNanos);
    }

    /**
     * Reads a manifest's reference to a file, and the file beside the manifest.
     *
     * @throws IOException if the file is missing or corrupt, unless {@code isLost} accepts its name
     */
    static BlockFile readFrom(DataInput in, Path manifest, Predicate<String> isLost)
            throws IOException {
        long id = in.readLong();
        int bytes = in.readInt();
        int crc32 = in.readInt();
        List<StreamBlock> blocks =
                isLost.test(fileName(id))
                        ? List.of()
                        : StreamManifest.decodeBlocks(
                                StreamDirectory.readVerified(
                                        "block file",
                                        manifest.resolveSibling(fileName(id)),
                                        bytes,
                                        crc32));
        return new BlockFile(id, bytes, crc32, in.readLong(), in.readLong(), in.readLong(), blocks);
    }

    /** Returns the streams with the blocks of the files added, oldest block first. */
    static List<ListedStream> addTo(List<ListedStream> streams, List<BlockFile> files) {
        Map<String, List<ListedBlock>> byStream =
                files.stream()
                        .flatMap(file -> file.blocks.stream())
                        .collect(
                                Collectors.groupingBy(
                                        StreamBlock::stream,
                                        Collectors.mapping(
                                                StreamBlock::block, Collectors.toList())));
        var complete = new ArrayList<ListedStream>();
        for (ListedStream stream : streams) {
            var blocks = new ArrayList<>(byStream.getOrDefault(stream.name(), List.of()));
            blocks.addAll(stream.blocks());
            blocks.sort(Comparator.comparingLong(ListedBlock::firstSequence));
            complete.add(new ListedStream(stream.name(), blocks));
        }
        return complete;
    }
}
