package io.lynse.coordinator.reshard;

import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The comparison of one page from every part of both generations. The pages start at the same key,
 * and are compared as far as all of them reach.
 *
 * @param differing the keys that only one generation has, or whose hashes differ
 * @param compared the number of the source's keys that were compared
 * @param last the key after which the next pages start, or null if no keys remain
 */
record PageDiff(List<RowId> differing, int compared, @Nullable RowId last) {
    static PageDiff between(List<KeyHashes> sources, List<KeyHashes> targets) {
        RowId last =
                Stream.concat(sources.stream(), targets.stream())
                        .filter(KeyHashes::more)
                        .map(page -> page.entries().getLast().key())
                        .min(RowId.ORDER)
                        .orElse(null);
        var unmatched = new HashMap<RowId, Long>();
        upTo(last, targets).forEach(entry -> unmatched.put(entry.key(), entry.hash()));
        List<KeyHashes.Entry> wanted = upTo(last, sources);
        var differing = new ArrayList<RowId>();
        for (KeyHashes.Entry entry : wanted) {
            Long stored = unmatched.remove(entry.key());
            if (stored == null || stored != entry.hash()) differing.add(entry.key());
        }
        unmatched.keySet().stream().sorted(RowId.ORDER).forEach(differing::add);
        return new PageDiff(differing, wanted.size(), last);
    }

    private static List<KeyHashes.Entry> upTo(@Nullable RowId last, List<KeyHashes> pages) {
        return pages.stream()
                .flatMap(page -> page.entries().stream())
                .filter(entry -> last == null || RowId.ORDER.compare(entry.key(), last) <= 0)
                .toList();
    }
}
