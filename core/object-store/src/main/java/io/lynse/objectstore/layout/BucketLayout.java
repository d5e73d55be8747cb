package io.lynse.objectstore.layout;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.BackupKey;
import io.lynse.objectstore.layout.BucketKey.BlockKey;
import io.lynse.objectstore.layout.BucketKey.ClaimKey;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketKey.ImageKey;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketKey.RestorePlanKey;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Builds and parses all keys. Keys are relative to the configured prefix.
 *
 * <pre>
 * CLUSTER/images/META_EPOCH
 * CLUSTER/backups/NAME
 * CLUSTER/restore-plan
 * CLUSTER/sweep-hold
 * CLUSTER/corrupt/KEY
 * CLUSTER/directories/DIRECTORY/GENERATION-TOKEN
 * CLUSTER/losses/plan
 * CLUSTER/losses/dropped
 * CLUSTER/losses/group-GROUP
 * CLUSTER/groups/GROUP/eEPOCH/claims/TOKEN
 * CLUSTER/groups/GROUP/eEPOCH/manifests/SERIAL
 * CLUSTER/groups/GROUP/eEPOCH/files/SERIAL[-xERASED_LSN]-CRC32-PATH
 * CLUSTER/groups/GROUP/eEPOCH/files/SERIAL[-xERASED_LSN]-CRC32-pack-NUMBER
 * CLUSTER/groups/GROUP/eEPOCH/blocks/FIRST_SEQUENCE-SEGMENT_ID.seg
 * CLUSTER/groups/GROUP/eEPOCH/blocks/FIRST_SEQUENCE-SEGMENT_ID-rDELETION_LSN.seg
 * CLUSTER/groups/GROUP/eEPOCH/blocks/FIRST_SEQUENCE-SUMMARY_ID[-rDELETION_LSN].sum
 * </pre>
 *
 * Decimal numbers have 19 digits, so keys sort numerically. Names are percent-encoded, so a name is
 * always exactly one level of a key.
 */
public final class BucketLayout {
    /** The only group of a standalone node. */
    public static final ShardGroupId STANDALONE_GROUP = new ShardGroupId("standalone");

    private static final int DIGITS = 19;
    private static final String REWRITTEN = "-r";
    // File systems limit a name to 255 bytes, and the directory store maps each level to a name.
    private static final int ENCODED_NAME_LENGTH_MAX = 220;
    private static final Pattern BACKUP_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
    private static final Pattern ERASED = Pattern.compile("/files/\\d{19}-x([0-8]\\d{18})-");
    private static final HexFormat HEX = HexFormat.of();
    private static final HexFormat UPPER_HEX = HEX.withUpperCase();

    private BucketLayout() {}

    public static String clusterPrefix(String cluster) {
        return encodeName(cluster) + "/";
    }

    public static String imagesPrefix(String cluster) {
        return clusterPrefix(cluster) + "images/";
    }

    public static String image(String cluster, long metaEpoch) {
        return imagesPrefix(cluster) + digits(metaEpoch);
    }

    public static String backupsPrefix(String cluster) {
        return clusterPrefix(cluster) + "backups/";
    }

    /**
     * Returns the key of a backup.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String backup(String cluster, String name) {
        return backupsPrefix(cluster) + requireBackupName(name);
    }

    /**
     * Returns the name if it is a valid backup name.
     *
     * @throws LynseException InvalidArgument otherwise
     */
    public static String requireBackupName(String name) {
        if (BACKUP_NAME.matcher(name).matches()) return name;
        throw new LynseException(
                LynseError.invalid(
                        "name",
                        "a backup name must have 1 to 100 ASCII letters, digits, dots, hyphens or"
                                + " underscores, and must start with a letter or a digit"));
    }

    public static String restorePlan(String cluster) {
        return clusterPrefix(cluster) + "restore-plan";
    }

    /** Returns the key of the marker that stops all sweeps until an operator deletes it. */
    public static String sweepHold(String cluster) {
        return clusterPrefix(cluster) + "sweep-hold";
    }

    /** Returns whether the key is a claim of a data directory. */
    public static boolean isDirectoryClaim(String key) {
        return key.startsWith("/directories/", key.indexOf('/'));
    }

    /** Returns the prefix of the claims of one data directory and its copies. */
    public static String directoryClaimsPrefix(String cluster, String directory) {
        return clusterPrefix(cluster) + "directories/" + encodeName(directory) + "/";
    }

    /** Returns the prefix of the lists of what a cluster's restores have left out. */
    public static String lossesPrefix(String cluster) {
        return clusterPrefix(cluster) + "losses/";
    }

    public static String planLosses(String cluster) {
        return lossesPrefix(cluster) + "plan";
    }

    public static String lateDrops(String cluster) {
        return lossesPrefix(cluster) + "dropped";
    }

    public static String groupLosses(String cluster, ShardGroupId group) {
        return lossesPrefix(cluster) + "group-" + encodeName(group.value());
    }

    public static String claimsPrefix(String cluster, ShardGroupId group, Epoch epoch) {
        return epochPrefix(cluster, group, epoch) + "claims/";
    }

    public static String groupsPrefix(String cluster) {
        return clusterPrefix(cluster) + "groups/";
    }

    public static String groupPrefix(String cluster, ShardGroupId group) {
        return groupsPrefix(cluster) + encodeName(group.value()) + "/";
    }

    public static String epochPrefix(String cluster, ShardGroupId group, Epoch epoch) {
        return groupPrefix(cluster, group) + "e" + digits(epoch.value()) + "/";
    }

    public static String manifestsPrefix(String cluster, ShardGroupId group, Epoch epoch) {
        return epochPrefix(cluster, group, epoch) + "manifests/";
    }

    public static String manifest(String cluster, ShardGroupId group, Epoch epoch, long serial) {
        return manifestsPrefix(cluster, group, epoch) + digits(serial);
    }

    /**
     * Returns the key of a checkpoint file. The key contains the checksum, because a standalone
     * node reuses an epoch if no object of that epoch is visible at its start. A late PUT from
     * before the restart then cannot replace a file with other contents.
     */
    public static String file(
            String cluster, ShardGroupId group, Epoch epoch, long serial, CheckpointFileInfo file) {
        return filesPrefix(cluster, group, epoch) + fileName(serial, file.crc32(), file.path());
    }

    /**
     * Like {@link #file}, for a pack. The checksum covers the descriptions of its files.
     *
     * @param number distinguishes the packs of one upload
     */
    public static String pack(
            String cluster,
            ShardGroupId group,
            Epoch epoch,
            long serial,
            int number,
            List<CheckpointFileInfo> files) {
        var crc = new CRC32();
        for (CheckpointFileInfo file : files) {
            String line = file.path() + " " + file.bytes() + " " + file.crc32() + "\n";
            crc.update(line.getBytes(StandardCharsets.UTF_8));
        }
        return filesPrefix(cluster, group, epoch)
                + fileName(serial, (int) crc.getValue(), "pack-" + number);
    }

    /**
     * Adds {@code -xLSN} after the serial of a file's key, unless the LSN is {@link Lsn#NONE}.
     *
     * @param erased the uploading member had completed the erasures up to this entry
     */
    public static String withErasedLsn(String fileKey, Lsn erased) {
        if (erased.equals(Lsn.NONE)) return fileKey;
        int at = fileKey.lastIndexOf('/') + 1 + DIGITS;
        return fileKey.substring(0, at) + "-x" + digits(erased.value()) + fileKey.substring(at);
    }

    /** Returns the LSN of {@link #withErasedLsn}. */
    public static Lsn erasedLsn(String fileKey) {
        Matcher erased = ERASED.matcher(fileKey);
        return erased.find() ? new Lsn(number(erased.group(1))) : Lsn.NONE;
    }

    public static String filesPrefix(String cluster, ShardGroupId group, Epoch epoch) {
        return epochPrefix(cluster, group, epoch) + "files/";
    }

    /** Returns whether the key of a checkpoint file is that of a catalog. */
    public static boolean isCatalog(String fileKey) {
        return fileKey.endsWith("-catalog");
    }

    private static String fileName(long serial, int crc32, String path) {
        return digits(serial)
                + "-"
                + HEX.toHexDigits(crc32)
                + "-"
                + encodeName(path.replace('/', '-'));
    }

    /**
     * Returns the key of one segment of a sealed block. The stream is not part of the key, because
     * the first sequence number identifies a block within its group.
     *
     * @param epoch the epoch of the primary that uploads the segment
     * @param firstSequence the first sequence number of the block, not of the segment
     * @param segmentId the random id of the segment file, which identifies its contents
     */
    public static String blockSegment(
            String cluster, ShardGroupId group, Epoch epoch, long firstSequence, long segmentId) {
        return epochPrefix(cluster, group, epoch)
                + "blocks/"
                + digits(firstSequence)
                + "-"
                + HEX.toHexDigits(segmentId)
                + ".seg";
    }

    /**
     * Like {@link #blockSegment}, for a segment without the events that were deleted up to an LSN.
     */
    public static String rewrittenSegment(
            String cluster,
            ShardGroupId group,
            Epoch epoch,
            long firstSequence,
            long segmentId,
            Lsn deletionLsn) {
        return epochPrefix(cluster, group, epoch)
                + "blocks/"
                + digits(firstSequence)
                + "-"
                + HEX.toHexDigits(segmentId)
                + REWRITTEN
                + digits(deletionLsn.value())
                + ".seg";
    }

    /** Returns the key of a block summary, given the key that a segment with its id would have. */
    public static String blockSummary(String segmentKey) {
        return segmentKey.replaceFirst("\\.seg$", "") + ".sum";
    }

    /**
     * Returns whether the object is derived from a block's segments, so that no restore needs it.
     */
    public static boolean isBlockSummary(String key) {
        return key.endsWith(".sum") && parse(key).orElse(null) instanceof BlockKey;
    }

    private static long deletionLsn(String name) {
        int start = name.length() - ".seg".length() - DIGITS;
        return name.startsWith(REWRITTEN, start - REWRITTEN.length())
                ? number(name.substring(start, start + DIGITS))
                : 0;
    }

    /** Returns the meaning of a key, or nothing if the key is not part of the layout. */
    public static Optional<BucketKey> parse(String key) {
        String[] levels = key.split("/", -1);
        try {
            String cluster = decodeName(levels[0]);
            if (levels.length == 2 && levels[1].equals("restore-plan")) {
                return Optional.of(new RestorePlanKey(cluster));
            }
            if (levels.length == 3 && levels[1].equals("images")) {
                return Optional.of(new ImageKey(cluster, number(levels[2])));
            }
            if (levels.length == 3
                    && levels[1].equals("backups")
                    && BACKUP_NAME.matcher(levels[2]).matches()) {
                return Optional.of(new BackupKey(cluster, levels[2]));
            }
            if (levels.length != 6 || !levels[1].equals("groups")) return Optional.empty();
            var group = new ShardGroupId(decodeName(levels[2]));
            Epoch epoch = decodeEpoch(levels[3]);
            String name = levels[5];
            return switch (levels[4]) {
                case "manifests" ->
                        Optional.of(new ManifestKey(cluster, group, epoch, number(name)));
                case "claims" -> Optional.of(new ClaimKey(cluster, group, epoch));
                case "files" ->
                        Optional.of(new FileKey(cluster, group, epoch, leadingNumber(name)));
                case "blocks" ->
                        Optional.of(
                                new BlockKey(
                                        cluster,
                                        group,
                                        epoch,
                                        leadingNumber(name),
                                        deletionLsn(name)));
                default -> Optional.empty();
            };
        } catch (IllegalArgumentException notInLayout) {
            return Optional.empty();
        }
    }

    private static String encodeName(String name) {
        if (isPlain(name)) return name;
        var encoded = new StringBuilder();
        for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
            if (isUnreserved(each) || (each == '.' && !encoded.isEmpty())) {
                encoded.append((char) each);
            } else {
                encoded.append('%').append(UPPER_HEX.toHexDigits(each));
            }
        }
        if (encoded.isEmpty() || encoded.length() > ENCODED_NAME_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the name '"
                            + name
                            + "' cannot be used in the object store: it must have 1 to "
                            + ENCODED_NAME_LENGTH_MAX
                            + " characters after percent-encoding");
        }
        return encoded.toString();
    }

    /** Returns whether a name is its own encoding. A sweep parses millions of such names. */
    private static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!isUnreserved(name.charAt(i))) return false;
        }
        return !name.isEmpty() && name.length() <= ENCODED_NAME_LENGTH_MAX;
    }

    private static boolean isUnreserved(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '-'
                || c == '_';
    }

    /**
     * @throws IllegalArgumentException if the level is not the canonical encoding of a name
     */
    static String decodeName(String level) {
        if (isPlain(level)) return level;
        String name = URLDecoder.decode(level, StandardCharsets.UTF_8);
        if (!encodeName(name).equals(level)) throw new IllegalArgumentException(level);
        return name;
    }

    /**
     * @throws IllegalArgumentException if the level is not an epoch
     */
    static Epoch decodeEpoch(String level) {
        if (!level.startsWith("e")) throw new IllegalArgumentException(level);
        return new Epoch(number(level.substring(1)));
    }

    private static String digits(long number) {
        if (number < 0) {
            throw new IllegalArgumentException("a number in a key must not be negative: " + number);
        }
        String digits = Long.toString(number);
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    private static long number(String text) {
        long number = Long.parseLong(text);
        if (text.length() != DIGITS || text.charAt(0) < '0')
            throw new IllegalArgumentException(text);
        return number;
    }

    private static long leadingNumber(String name) {
        if (name.indexOf('-') != DIGITS) throw new IllegalArgumentException(name);
        return number(name.substring(0, DIGITS));
    }
}
