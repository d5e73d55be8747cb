package io.lynse.objectstore.layout;

import com.google.protobuf.ByteString;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseException;
import io.lynse.model.Checksums;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.ProductVersion;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The formats of the objects that describe a bucket's contents. Numbers are big-endian, and have 8
 * bytes unless a size is given. A time is in Unix milliseconds. A list {@code [ ]} starts with its
 * length in 4 bytes. Text (UTF-8) and bytes start with their length in 4 bytes.
 *
 * <pre>
 * object   = magic:8 version:4 body crc32c:4       the checksum covers all bytes before it
 * manifest = cluster:text group:text epoch serial lsn completeUntil lastSequence [file] [block]
 *            [index of an unread block list:4]     from version 4 on
 *            formatLevel:4                         from version 5 on
 * list     = [block]
 * file     = path:text bytes checksummedBytes crc32:4 key:text
 *            offset objectBytes                    from version 2 on, which has packs
 * block    = stream:text firstSequence [segment]
 * segment  = key:text bytes crc32:4
 * image    = cluster:text metaEpoch created kind:4 [group:text] content:bytes
 * backup   = cluster:text name:text created [image object:bytes] [manifest object:bytes]
 * plan     = cluster:text created (backup object):bytes
 * </pre>
 *
 * From version 3 of a manifest, from version 2 of an image, and in a block list, the body is one
 * zlib stream. Embedded objects have their own magic and version, so each format can change
 * independently.
 */
final class ObjectCodec {
    private static final String MANIFEST = "LYNSEMAN";
    private static final String BLOCK_LIST = "LYNSEBLK";
    private static final String IMAGE = "LYNSEIMG";
    private static final String BACKUP = "LYNSEBAK";
    private static final String RESTORE_PLAN = "LYNSERST";
    private static final int MAGIC_BYTES = 8;
    private static final int VERSION = 1;
    private static final int VERSION_WITH_PACKS = 2;
    private static final int VERSION_COMPRESSED_MANIFEST = 3;
    private static final int VERSION_WITH_BLOCK_LISTS = 4;
    private static final int VERSION_WITH_FORMAT_LEVEL = 5;
    private static final int VERSION_COMPRESSED_IMAGE = 2;
    private static final int HEADER_BYTES = MAGIC_BYTES + Integer.BYTES;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int BODY_BYTES_MAX = 1 << 29;
    private static final int CLUSTER_JSON = 1;
    private static final int EQUAL_NODES = 2;

    private ObjectCodec() {}

    static byte[] encode(StoredManifest manifest) {
        int version = versionOf(manifest);
        var out = new ObjectOutput(MANIFEST, version);
        out.text(manifest.cluster());
        out.text(manifest.group().value());
        out.int64(manifest.epoch().value());
        out.int64(manifest.serial());
        out.int64(manifest.lsn().value());
        out.int64(manifest.completeUntil().toEpochMilli());
        out.int64(manifest.lastSequence());
        out.list(manifest.files(), file -> write(file, version >= VERSION_WITH_PACKS, out));
        out.list(manifest.blocks(), block -> write(block, out));
        if (version >= VERSION_WITH_BLOCK_LISTS) {
            List<ManifestFile> lists = manifest.blockLists();
            out.list(manifest.unreadLists(), list -> out.int32(lists.indexOf(list)));
        }
        if (version >= VERSION_WITH_FORMAT_LEVEL) out.int32(manifest.formatLevel());
        return out.finish();
    }

    static byte[] encodeBlockList(List<ManifestBlock> blocks) {
        var out = new ObjectOutput(BLOCK_LIST, VERSION);
        out.list(blocks, block -> write(block, out));
        return out.finish();
    }

    static List<ManifestBlock> decodeBlockList(byte[] bytes, String location) {
        return decode(BLOCK_LIST, bytes, location, in -> list(in, () -> block(in)));
    }

    private static void write(ManifestFile file, boolean packs, ObjectOutput out) {
        out.text(file.file().path());
        out.int64(file.file().bytes());
        out.int64(file.file().checksummedBytes());
        out.int32(file.file().crc32());
        out.text(file.key());
        if (packs) {
            out.int64(file.offset());
            out.int64(file.objectBytes());
        }
    }

    private static void write(ManifestBlock block, ObjectOutput out) {
        out.text(block.stream());
        out.int64(block.firstSequence());
        out.list(
                block.segments(),
                segment -> {
                    out.text(segment.key());
                    out.int64(segment.bytes());
                    out.int32(segment.crc32());
                });
    }

    private static int versionOf(StoredManifest manifest) {
        if (manifest.formatLevel() > 0) return VERSION_WITH_FORMAT_LEVEL;
        if (!manifest.blockLists().isEmpty()) return VERSION_WITH_BLOCK_LISTS;
        if (manifest.compressed()) return VERSION_COMPRESSED_MANIFEST;
        return manifest.hasPacks() ? VERSION_WITH_PACKS : VERSION;
    }

    static StoredManifest decodeManifest(byte[] bytes, String location) {
        return decode(MANIFEST, bytes, location, in -> manifest(in, version(bytes)));
    }

    private static StoredManifest manifest(ByteBuffer in, int version) {
        // The files of a pack share one string.
        var keys = new HashMap<String, String>();
        var manifest =
                new StoredManifest(
                        text(in),
                        new ShardGroupId(text(in)),
                        new Epoch(in.getLong()),
                        in.getLong(),
                        new Lsn(in.getLong()),
                        time(in),
                        in.getLong(),
                        list(in, () -> file(in, version, keys)),
                        list(in, () -> block(in)),
                        version >= VERSION_COMPRESSED_MANIFEST,
                        List.of(),
                        0);
        if (version < VERSION_WITH_BLOCK_LISTS) return manifest;
        List<ManifestFile> lists = manifest.blockLists();
        manifest = manifest.withListedBlocks(List.of(), list(in, () -> lists.get(in.getInt())));
        return version < VERSION_WITH_FORMAT_LEVEL
                ? manifest
                : manifest.withFormatLevel(in.getInt());
    }

    private static ManifestFile file(ByteBuffer in, int version, Map<String, String> keys) {
        var file = new CheckpointFileInfo(text(in), in.getLong(), in.getLong(), in.getInt());
        String key = keys.computeIfAbsent(text(in), Function.identity());
        return version >= VERSION_WITH_PACKS
                ? new ManifestFile(file, key, in.getLong(), in.getLong())
                : new ManifestFile(file, key);
    }

    private static ManifestBlock block(ByteBuffer in) {
        return new ManifestBlock(
                text(in),
                in.getLong(),
                list(in, () -> new ManifestSegment(text(in), in.getLong(), in.getInt())));
    }

    static byte[] encode(StoredImage image) {
        var out = new ObjectOutput(IMAGE, image.compressed() ? VERSION_COMPRESSED_IMAGE : VERSION);
        out.text(image.cluster());
        out.int64(image.metaEpoch());
        out.int64(image.created().toEpochMilli());
        out.int32(image.kind() == DeploymentKind.EQUAL_NODES ? EQUAL_NODES : CLUSTER_JSON);
        out.list(image.groups(), group -> out.text(group.value()));
        out.bytes(image.content().toByteArray());
        return out.finish();
    }

    static StoredImage decodeImage(byte[] bytes, String location) {
        return decode(
                IMAGE,
                bytes,
                location,
                in ->
                        new StoredImage(
                                text(in),
                                in.getLong(),
                                time(in),
                                kind(in.getInt()),
                                list(in, () -> new ShardGroupId(text(in))),
                                ByteString.copyFrom(bytes(in)),
                                version(bytes) == VERSION_COMPRESSED_IMAGE));
    }

    private static DeploymentKind kind(int code) {
        return switch (code) {
            case CLUSTER_JSON -> DeploymentKind.CLUSTER_JSON;
            case EQUAL_NODES -> DeploymentKind.EQUAL_NODES;
            default -> throw new IllegalArgumentException("unknown deployment kind " + code);
        };
    }

    static byte[] encode(EncodedBackup backup) {
        var out = new ObjectOutput(BACKUP, VERSION);
        out.text(backup.cluster());
        out.text(backup.name());
        out.int64(backup.created().toEpochMilli());
        StoredImage image = backup.image();
        out.list(image == null ? List.<byte[]>of() : List.of(encode(image)), out::bytes);
        out.list(backup.encodedManifests(), out::bytes);
        return out.finish();
    }

    static StoredBackup decodeBackup(byte[] bytes, String location) {
        return decode(
                BACKUP,
                bytes,
                location,
                in -> {
                    EncodedBackup backup = backup(in, location);
                    return new StoredBackup(
                            backup.cluster(),
                            backup.name(),
                            backup.created(),
                            backup.image(),
                            backup.manifests().toList());
                });
    }

    /** Like {@link #decodeBackup}, but leaves the manifests encoded. */
    static EncodedBackup splitBackup(byte[] bytes, String location) {
        return decode(BACKUP, bytes, location, in -> backup(in, location));
    }

    private static EncodedBackup backup(ByteBuffer in, String location) {
        return new EncodedBackup(
                text(in),
                text(in),
                time(in),
                optionalImage(in, location),
                list(in, () -> bytes(in)),
                location);
    }

    private static @Nullable StoredImage optionalImage(ByteBuffer in, String location) {
        List<StoredImage> images = list(in, () -> decodeImage(bytes(in), location));
        if (images.size() > 1) throw new IllegalArgumentException("more than one image");
        return images.isEmpty() ? null : images.getFirst();
    }

    static byte[] encode(StoredRestorePlan plan) {
        var out = new ObjectOutput(RESTORE_PLAN, VERSION);
        out.text(plan.cluster());
        out.int64(plan.created().toEpochMilli());
        out.bytes(plan.source().encode());
        return out.finish();
    }

    static StoredRestorePlan decodeRestorePlan(byte[] bytes, String location) {
        return decode(
                RESTORE_PLAN,
                bytes,
                location,
                in -> new StoredRestorePlan(text(in), time(in), decodeBackup(bytes(in), location)));
    }

    /** A {@link StoredRestorePlan} whose manifests stay encoded. */
    record EncodedPlan(String cluster, Instant created, EncodedBackup source) {}

    static EncodedPlan splitRestorePlan(byte[] bytes, String location) {
        return decode(
                RESTORE_PLAN,
                bytes,
                location,
                in -> new EncodedPlan(text(in), time(in), splitBackup(bytes(in), location)));
    }

    private static <T> T decode(
            String magic, byte[] bytes, String location, Function<ByteBuffer, T> body) {
        int end = bytes.length - Integer.BYTES;
        byte[] expected = magic.getBytes(StandardCharsets.US_ASCII);
        if (end < HEADER_BYTES || !Arrays.equals(bytes, 0, MAGIC_BYTES, expected, 0, MAGIC_BYTES)) {
            throw corrupt(location, "it is truncated or does not start with " + magic, null);
        }
        if (ByteBuffer.wrap(bytes).getInt(end) != Checksums.crc32c(bytes, 0, end)) {
            throw corrupt(location, "checksum mismatch", null);
        }
        int version = version(bytes);
        int supported =
                switch (magic) {
                    case MANIFEST -> VERSION_WITH_FORMAT_LEVEL;
                    case IMAGE -> VERSION_COMPRESSED_IMAGE;
                    default -> VERSION;
                };
        if (version < VERSION || version > supported) {
            throw new ObjectStoreException(
                    StoreFailure.MISCONFIGURED,
                    ProductVersion.cannotRead("the object " + location, version),
                    null);
        }
        try {
            ByteBuffer in =
                    isCompressed(magic, version)
                            ? inflateBody(bytes, end)
                            : ByteBuffer.wrap(bytes, HEADER_BYTES, end - HEADER_BYTES);
            T decoded = body.apply(in);
            if (in.hasRemaining()) throw corrupt(location, "it has trailing bytes", null);
            return decoded;
        } catch (BufferUnderflowException truncated) {
            throw corrupt(location, "a field extends past its end", truncated);
        } catch (IOException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | LynseException invalid) {
            throw corrupt(location, IoErrors.describe(invalid), invalid);
        }
    }

    private static int version(byte[] object) {
        return ByteBuffer.wrap(object).getInt(MAGIC_BYTES);
    }

    private static boolean isCompressed(String magic, int version) {
        return magic.equals(BLOCK_LIST)
                || (magic.equals(MANIFEST) && version >= VERSION_COMPRESSED_MANIFEST)
                || (magic.equals(IMAGE) && version == VERSION_COMPRESSED_IMAGE);
    }

    private static ByteBuffer inflateBody(byte[] object, int end) throws IOException {
        try (var in =
                new InflaterInputStream(
                        new ByteArrayInputStream(object, HEADER_BYTES, end - HEADER_BYTES))) {
            return ByteBuffer.wrap(in.readNBytes(BODY_BYTES_MAX));
        }
    }

    static ObjectStoreException corrupt(String location, String reason, @Nullable Throwable cause) {
        return new ObjectStoreException(
                StoreFailure.CORRUPT,
                "the object "
                        + location
                        + " is corrupt ("
                        + reason
                        + "); replace it with an intact copy, or use another backup",
                cause);
    }

    private static <T> List<T> list(ByteBuffer in, Supplier<T> element) {
        var list = new ArrayList<T>();
        for (int remaining = length(in); remaining > 0; remaining--) list.add(element.get());
        return list;
    }

    private static Instant time(ByteBuffer in) {
        return Instant.ofEpochMilli(in.getLong());
    }

    private static String text(ByteBuffer in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(ByteBuffer in) {
        var bytes = new byte[length(in)];
        in.get(bytes);
        return bytes;
    }

    private static int length(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) throw new BufferUnderflowException();
        return length;
    }

    /** Collects the bytes of one object. It compresses the body as the fields arrive. */
    private static final class ObjectOutput {
        private final ByteArrayOutputStream object = new ByteArrayOutputStream();
        private OutputStream out = object;

        ObjectOutput(String magic, int version) {
            write(magic.getBytes(StandardCharsets.US_ASCII));
            int32(version);
            if (isCompressed(magic, version))
                out = new BufferedOutputStream(new FastDeflaterStream(object), BUFFER_BYTES);
        }

        void int32(int value) {
            write(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
        }

        void int64(long value) {
            write(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
        }

        void bytes(byte[] value) {
            int32(value.length);
            write(value);
        }

        void text(String value) {
            bytes(value.getBytes(StandardCharsets.UTF_8));
        }

        <T> void list(List<T> values, Consumer<T> element) {
            int32(values.size());
            values.forEach(element);
        }

        private void write(byte[] bytes) {
            try {
                out.write(bytes);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        byte[] finish() {
            try {
                out.close();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            out = object;
            int32(Checksums.crc32c(object.toByteArray(), 0, object.size()));
            return object.toByteArray();
        }
    }

    /** Uses the fastest level, because an image can be stored every second. */
    private static final class FastDeflaterStream extends DeflaterOutputStream {
        FastDeflaterStream(OutputStream target) {
            super(target);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
