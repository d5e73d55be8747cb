package io.lynse.streams.summary;

import io.lynse.query.source.Resolution;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.segment.BlockLabels;
import io.lynse.streams.segment.SegmentFile;

import java.io.IOException;

/** Writes the {@link BlockLabels} into a summary. */
final class LabelSections implements SectionWriter {
    private final BlockLabels labels = new BlockLabels();

    @Override
    public void add(SegmentFile segment) throws IOException {
        labels.add(segment);
    }

    @Override
    public void finish(SummaryOutput out) throws IOException {
        for (Resolution each : Resolution.values()) {
            ByteSink content = labels.encode(each);
            if (content.size() > 0) out.write(SummarySection.ofLabels(each), content);
        }
    }

    @Override
    public void close() {
        labels.close();
    }
}
