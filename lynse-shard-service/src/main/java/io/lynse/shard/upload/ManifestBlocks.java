package io.lynse.shard.upload;

import com.google.protobuf.ByteString;

import io.lynse.objectstore.layout.BlockList;
import io.lynse.objectstore.layout.BlockPages;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.streams.StreamInventory;
import io.lynse.streams.StreamInventory.InventoryBlock;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The log blocks of one upload, divided between its manifest and its {@link BlockList}s. Immutable.
 */
final class ManifestBlocks {
    static final ManifestBlocks NONE = new ManifestBlocks(List.of(), Map.of());

    private final List<InventoryBlock> inline;
    private final Map<List<InventoryBlock>, BlockList> listsByPage;

    private ManifestBlocks(
            List<InventoryBlock> inline, Map<List<InventoryBlock>, BlockList> listsByPage) {
        this.inline = inline;
        this.listsByPage = listsByPage;
    }

    /** Returns the blocks of the next upload. Encodes only the lists that have changed. */
    ManifestBlocks next(StreamInventory inventory, boolean listsAllowed) {
        var unlisted = new ArrayList<InventoryBlock>();
        var remote = new ArrayList<InventoryBlock>();
        for (InventoryBlock block : inventory.blocks())
            (listsAllowed && !block.objects().isEmpty() ? remote : unlisted).add(block);
        var lists = new LinkedHashMap<List<InventoryBlock>, BlockList>();
        for (List<InventoryBlock> page :
                BlockPages.divide(
                        remote, InventoryBlock::firstSequence, block -> block.objects().size())) {
            BlockList unchanged = listsByPage.get(page);
            lists.put(page, unchanged != null ? unchanged : BlockList.of(convert(page)));
        }
        return new ManifestBlocks(unlisted, lists);
    }

    /** Returns the blocks that the manifest itself must contain. */
    List<ManifestBlock> inline() {
        return convert(inline);
    }

    /** Returns the blocks of all lists. */
    List<ManifestBlock> listed() {
        return listsByPage.values().stream().flatMap(list -> list.blocks().stream()).toList();
    }

    /** Returns the content of each list. */
    Map<CheckpointFileInfo, ByteString> lists() {
        var contents = new LinkedHashMap<CheckpointFileInfo, ByteString>();
        listsByPage.values().forEach(list -> contents.put(list.file(), list.content()));
        return contents;
    }

    private static List<ManifestBlock> convert(List<InventoryBlock> blocks) {
        return blocks.stream().map(ManifestPublisher::block).toList();
    }
}
