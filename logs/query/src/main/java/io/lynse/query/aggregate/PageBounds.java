package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * The range of groups that one table collects for a {@link GroupPage}. Not thread-safe.
 *
 * <p>The range starts without an end. When the table is full, the end moves down, and the table
 * evicts the groups beyond it. The end never moves up, so a group in the range has lost no row.
 * Merged tables are complete up to the lowest of their ends.
 */
public final class PageBounds {
    private static final int SAMPLES = 256;

    private final GroupPage page;
    private final IntSupplier tables;
    private List<@Nullable Object> last = List.of();

    /**
     * @param tables returns the number of tables that share the memory of the page
     */
    public PageBounds(GroupPage page, IntSupplier tables) {
        this.page = page;
        this.tables = tables;
    }

    GroupPage page() {
        return page;
    }

    /** Returns the inclusive end, or an empty list if no group follows the page. */
    List<@Nullable Object> last() {
        return last;
    }

    boolean contains(List<@Nullable Object> keyValues) {
        if (page.after().isEmpty() && last.isEmpty()) return true;
        List<@Nullable Object> position = page.positionOf(keyValues);
        return (last.isEmpty() || GroupPage.compare(position, last) <= 0)
                && (page.after().isEmpty() || GroupPage.compare(position, page.after()) > 0);
    }

    /**
     * Returns true only if no group in the range has a first key between these inclusive values.
     */
    boolean excludes(Object min, Object max) {
        if (page.leadingKey() != 0) return false;
        return (!last.isEmpty() && GroupValues.compare(min, last.getFirst()) > 0)
                || (!page.after().isEmpty()
                        && GroupValues.compare(max, page.after().getFirst()) < 0);
    }

    /** A table may exceed its share of the page while the other tables do not use theirs. */
    boolean isFull(long tableBytes, QueryBudget budget) {
        long bytes = tableBytes * tables.getAsInt();
        // Pages that start together on a node have all counted on the same free memory.
        if (bytes > budget.bytesMax() / 32 && budget.freeBytes() < budget.bytesMax() / 16)
            return true;
        return bytes > page.bytesMax() && budget.heldBytes() > page.bytesMax();
    }

    /** Lowers the end to a position, and returns whether it has moved. */
    boolean endAt(List<@Nullable Object> position) {
        if (position.isEmpty() || (!last.isEmpty() && GroupPage.compare(position, last) >= 0))
            return false;
        last = position;
        return true;
    }

    /** Returns a position that about a fifth of the groups follow. Requires two groups. */
    List<@Nullable Object> evictionPoint(Collection<GroupTable.GroupState> groups) {
        var sample = new ArrayList<List<@Nullable Object>>();
        int stride = Math.ceilDiv(groups.size(), SAMPLES);
        int index = 0;
        for (GroupTable.GroupState group : groups) {
            if (index++ % stride == 0) sample.add(page.positionOf(group.keyValues));
        }
        sample.sort(GroupPage::compare);
        return sample.get(sample.size() * 4 / 5 - 1);
    }
}
