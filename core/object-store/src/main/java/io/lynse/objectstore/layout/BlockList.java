package io.lynse.objectstore.layout;

import com.google.protobuf.ByteString;

import io.lynse.model.Checksums;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;

import java.util.HexFormat;
import java.util.List;

/**
 * One {@linkplain BlockPages page} of the remote blocks of a manifest. The manifest lists it among
 * its files, so uploads reuse it and sweeps delete it by the rules for files. It is not part of a
 * data directory. {@link ObjectCodec} describes the format.
 *
 * @param file its path contains a hash of the content
 */
public record BlockList(CheckpointFileInfo file, List<ManifestBlock> blocks, ByteString content) {
    static final String DIRECTORY = "block-lists/";

    public static BlockList of(List<ManifestBlock> blocks) {
        byte[] content = ObjectCodec.encodeBlockList(blocks);
        return new BlockList(describe(content), List.copyOf(blocks), ByteString.copyFrom(content));
    }

    static CheckpointFileInfo describe(byte[] content) {
        return new CheckpointFileInfo(
                DIRECTORY + HexFormat.of().toHexDigits(Checksums.sha256Prefix(content)),
                content.length,
                content.length,
                Checksums.crc32(content));
    }
}
