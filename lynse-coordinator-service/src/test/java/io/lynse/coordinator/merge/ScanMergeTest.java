package io.lynse.coordinator.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.field.Fields;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;

import org.junit.jupiter.api.Test;

import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;

class ScanMergeTest {

    /** The groups hold long runs of ids, so their first shares do not fill the page. */
    @Test
    void aPageHasNoGapsIfTheGroupsAreSkewed() {
        var random = new Random(1);
        for (int trial = 0; trial < 200; trial++) {
            int groups = 1 + random.nextInt(5);
            int run = 1 + random.nextInt(150);
            int rows = random.nextInt(400);
            int from = random.nextInt(100);
            int limit = random.nextInt(300);
            var merge =
                    new ScanMerge(new WholeRowRequest.Scan(RowId.of(from), null, limit), groups);
            for (var fetches = merge.nextFetches();
                    !fetches.isEmpty();
                    fetches = merge.nextFetches()) {
                for (ScanMerge.Fetch fetch : fetches) {
                    long first =
                            ((RowId.IntId) Objects.requireNonNull(fetch.scan().from())).value();
                    assertThat(fetch.scan().limit()).isLessThanOrEqualTo(limit);
                    merge.add(
                            fetch,
                            LongStream.range(first, rows)
                                    .filter(id -> id / run % groups == fetch.group())
                                    .limit(fetch.scan().limit())
                                    .mapToObj(ScanMergeTest::row)
                                    .toList());
                }
            }
            assertThat(merge.result().stream().map(WholeRow::id).toList())
                    .isEqualTo(
                            LongStream.range(from, rows).limit(limit).mapToObj(RowId::of).toList());
        }
    }

    private static WholeRow row(long id) {
        return new WholeRow(RowId.of(id), Fields.EMPTY, null, EncodedAttachments.NONE);
    }
}
