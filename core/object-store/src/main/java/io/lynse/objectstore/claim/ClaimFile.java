package io.lynse.objectstore.claim;

import io.lynse.files.DurableFiles;
import io.lynse.model.Checksums;
import io.lynse.objectstore.claim.ClaimPolicy.Claim;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/**
 * The local part of a claim. The file is beside the <i>anchor</i>, a file that is never rewritten.
 * It has six lines: the three fields of the fingerprint, the cluster id as hexadecimal UTF-8, the
 * claim's name, and the CRC32C of those lines in hexadecimal.
 *
 * @param cluster empty until the process has stored an object
 */
record ClaimFile(Fingerprint anchor, String cluster, Claim claim) {
    private static final int LINES = 6;

    /**
     * The identity of the anchor.
     *
     * @param directory a hash of the content, which a data directory shares with its copies
     * @param file the inode and the creation time
     * @param changed the change time, which a copy never preserves
     */
    record Fingerprint(String directory, String file, String changed) {
        static Fingerprint of(Path anchor) throws IOException {
            var created = Files.readAttributes(anchor, BasicFileAttributes.class).creationTime();
            String directory = UUID.nameUUIDFromBytes(Files.readAllBytes(anchor)).toString();
            if (!anchor.getFileSystem().supportedFileAttributeViews().contains("unix")) {
                return new Fingerprint(directory, created.toString(), created.toString());
            }
            return new Fingerprint(
                    directory,
                    Files.getAttribute(anchor, "unix:ino") + " " + created,
                    String.valueOf(Files.getAttribute(anchor, "unix:ctime")));
        }

        /** Returns the fingerprint of an original that recorded none. */
        Fingerprint unknownOriginal() {
            return new Fingerprint(directory, "unknown", "unknown");
        }

        /**
         * One difference proves nothing: chown sets the change time, and some mounts renumber
         * inodes.
         */
        boolean isCopyOf(Fingerprint original) {
            return !file.equals(original.file) && !changed.equals(original.changed);
        }
    }

    /** Reads the file. Writes a new one if it is missing, is corrupt or belongs to another node. */
    static ClaimFile open(Path file, Fingerprint anchor) throws IOException {
        List<String> lines =
                Files.exists(file)
                        ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                        : List.of();
        if (lines.size() == LINES
                && lines.getLast().equals(checksum(lines.subList(0, LINES - 1)))
                && lines.getFirst().equals(anchor.directory())) {
            return new ClaimFile(
                    new Fingerprint(lines.get(0), lines.get(1), lines.get(2)),
                    new String(HexFormat.of().parseHex(lines.get(3)), StandardCharsets.UTF_8),
                    Claim.parse(List.of(lines.get(4))).getFirst());
        }
        ClaimFile created = unused(anchor);
        created.write(file);
        return created;
    }

    static ClaimFile unused(Fingerprint anchor) {
        return new ClaimFile(anchor, "", Claim.NONE);
    }

    /** Replaces the file atomically and durably. */
    void write(Path file) throws IOException {
        List<String> lines =
                List.of(
                        anchor.directory(),
                        anchor.file(),
                        anchor.changed(),
                        HexFormat.of().formatHex(cluster.getBytes(StandardCharsets.UTF_8)),
                        claim.name());
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.writeString(temporary, String.join("\n", lines) + "\n" + checksum(lines) + "\n");
        DurableFiles.fsync(temporary);
        DurableFiles.replace(temporary, file);
    }

    private static String checksum(List<String> lines) {
        return Checksums.crc32cHex(String.join("\n", lines));
    }
}
