package io.lynse.tests.simulation.reshard;

import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import java.util.ArrayList;
import java.util.List;

/** The bounded list of changed keys that a primary keeps in memory for one part. */
final class ChangeList {
    private static final int KEYS_MAX = 24;

    private final long id;
    private final List<Key> unread = new ArrayList<>();
    private long firstPosition;

    ChangeList(long id) {
        this.id = id;
    }

    /** Returns false if the list has overflowed. */
    boolean add(Key key) {
        unread.add(key);
        return unread.size() <= KEYS_MAX;
    }

    /** Returns one page, and discards the keys before the cursor. */
    ChangedKeys read(ChangeCursor cursor, int limit) {
        if (cursor.list() != id || cursor.position() < firstPosition) {
            var end = new ChangeCursor(id, firstPosition + unread.size());
            return new ChangedKeys(end, true, List.of(), List.of(), false);
        }
        unread.subList(0, (int) (cursor.position() - firstPosition)).clear();
        firstPosition = cursor.position();
        List<Key> page = unread.subList(0, Math.min(limit, unread.size()));
        return new ChangedKeys(
                new ChangeCursor(id, firstPosition + page.size()),
                false,
                ids(page, KeyKind.ROWS),
                ids(page, KeyKind.BLOBS),
                page.size() < unread.size());
    }

    private static List<RowId> ids(List<Key> keys, KeyKind kind) {
        return keys.stream().filter(key -> key.kind() == kind).map(Key::id).toList();
    }
}
