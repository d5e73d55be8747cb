package io.lynse.coordinator.merge;

import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.row.Rows;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Builds one page from the pages of several shard groups. The caller performs the reads. Not
 * thread-safe.
 *
 * <p>Ids are hashed, so the rows of a page are usually spread evenly. Each group is therefore first
 * asked for little more than its share, which keeps the memory near the size of one page for any
 * number of groups. The <em>frontier</em> is the lowest position up to which a group with further
 * rows has been read. Only the rows up to the frontier are certain to have no gaps. If they do not
 * fill the page, the group at the frontier is read further.
 */
public final class PageMerge {
    /** Extra rows per group, because a small share varies widely. */
    private static final int SHARE_MARGIN = 16;

    /**
     * One read to perform.
     *
     * @param group the group's index
     */
    public record Fetch(int group, PageRequest request) {}

    private final PageRequest request;
    private final int groups;
    private final List<RowPage> pages = new ArrayList<>();

    /** The position after which each group that has further rows continues. */
    private final Map<Integer, RowCursor> continuations = new HashMap<>();

    public PageMerge(PageRequest request, int groups) {
        this.request = request;
        this.groups = groups;
    }

    /** Returns the reads to perform next, or an empty list if the page is complete. */
    public List<Fetch> nextFetches() {
        if (pages.isEmpty()) {
            int share =
                    (int)
                            Math.min(
                                    request.limit(),
                                    request.limit() * 5L / (4L * groups) + SHARE_MARGIN);
            return IntStream.range(0, groups)
                    .mapToObj(group -> fetch(group, request.after(), share))
                    .toList();
        }
        if (continuations.isEmpty()) return List.of();
        var frontier = Collections.min(continuations.entrySet(), Map.Entry.comparingByValue());
        int lacking = request.limit() - rowsUpTo(frontier.getValue());
        return lacking <= 0
                ? List.of()
                : List.of(fetch(frontier.getKey(), frontier.getValue(), lacking));
    }

    /** Adds the response to a read. */
    public void add(int group, RowPage page) {
        pages.add(page);
        RowCursor next = page.next();
        if (next == null) continuations.remove(group);
        else continuations.put(group, next);
    }

    /** Returns the page, once {@link #nextFetches} is empty. */
    public RowPage result(RequestMemory memory) {
        if (pages.size() == 1) return pages.getFirst();
        Rows rows =
                RowsMerge.head(pages.stream().map(RowPage::rows).toList(), request.limit(), memory);
        int fetched = pages.stream().mapToInt(page -> page.rows().size()).sum();
        return new RowPage(
                rows,
                request.withAttachments() ? attachmentsOf(rows) : List.of(),
                fetched > rows.size() || !continuations.isEmpty());
    }

    private List<RowAttachments> attachmentsOf(Rows rows) {
        var byPosition = new HashMap<RowCursor, RowAttachments>();
        for (RowPage page : pages) {
            for (int row = 0; row < page.rows().size(); row++)
                byPosition.put(position(page.rows(), row), page.attachments().get(row));
        }
        return IntStream.range(0, rows.size())
                .mapToObj(row -> Objects.requireNonNull(byPosition.get(position(rows, row))))
                .toList();
    }

    private int rowsUpTo(RowCursor frontier) {
        int count = 0;
        for (RowPage page : pages) {
            for (int row = 0; row < page.rows().size(); row++) {
                if (position(page.rows(), row).compareTo(frontier) <= 0) count++;
            }
        }
        return count;
    }

    private static RowCursor position(Rows rows, int row) {
        return new RowCursor(rows.stamps()[row], rows.ids().get(row));
    }

    private Fetch fetch(int group, @Nullable RowCursor after, int limit) {
        return new Fetch(
                group,
                new PageRequest(
                        request.scope(),
                        after,
                        limit,
                        request.withVectors(),
                        request.withFields(),
                        request.withAttachments()));
    }
}
