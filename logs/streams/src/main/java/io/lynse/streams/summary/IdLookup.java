package io.lynse.streams.summary;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.segment.ByteRange;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the chunks of a block that can contain the ids of a query. Immutable. */
public final class IdLookup {
    private static final int PROBES_MAX = 3;

    /** With more candidates, the key may be a part that many ids share, such as a timestamp. */
    private static final int ACCEPTED_CANDIDATES_MAX = 2;

    private record Probe(int key, boolean hexadecimal) {}

    private final List<Probe> probes;

    private IdLookup(List<Probe> probes) {
        this.probes = probes;
    }

    /**
     * Returns null if no text contains an id.
     *
     * @param texts a matching event has each of them in its line or in a field
     */
    public static @Nullable IdLookup of(List<byte[]> texts) {
        var ends = new ArrayList<Probe>();
        var starts = new ArrayList<Probe>();
        for (byte[] text : texts) {
            var all = new ArrayList<Probe>();
            new IdKeys((key, hex) -> all.add(new Probe(key, hex))).add(text, 0, text.length);
            if (all.stream().anyMatch(Probe::hexadecimal)) all.removeIf(each -> !each.hexadecimal);
            if (all.isEmpty()) continue;
            ends.add(all.getLast());
            starts.add(all.getFirst());
        }
        // Most kinds of ids are random at their end, and other words are often names.
        List<Probe> probes =
                Stream.concat(ends.stream(), starts.stream())
                        .distinct()
                        .sorted(Comparator.comparing(each -> !each.hexadecimal))
                        .limit(PROBES_MAX)
                        .toList();
        return probes.isEmpty() ? null : new IdLookup(probes);
    }

    /**
     * Returns the numbers of at least the chunks with a matching event, or null if the summary has
     * no id index.
     *
     * @param pages returns the verified content of a page. Most lookups read one.
     */
    public @Nullable BitSet candidates(
            SummaryObject summary, Function<ByteRange, ByteCursor> pages) {
        SummaryObject.Section index = summary.find(SummarySection.IDS);
        if (index == null) return null;
        BitSet candidates = null;
        for (Probe probe : probes) {
            ByteCursor page = pages.apply(index.page(IdPage.pageOf(probe.key, index.pages())));
            BitSet found = IdPage.candidates(page, probe.key, probe.hexadecimal);
            if (candidates == null) candidates = found;
            else candidates.and(found);
            if (candidates.cardinality() <= ACCEPTED_CANDIDATES_MAX) break;
        }
        return candidates;
    }
}
