package io.lynse.engine.inverted.field;

import io.lynse.engine.inverted.postings.InvertedIndex;
import io.lynse.engine.inverted.postings.InvertedIndexBuilder;
import io.lynse.engine.inverted.postings.TermDictionary;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An inverted index of one field in one segment: the sorted {@linkplain TermType terms}, and the
 * rows of each term. The rows of a range of terms are adjacent, so counting them takes constant
 * time. Immutable.
 */
public final class FieldIndex implements Accountable {

    /** Marks the rows with a value such as 5.0. It sorts after the terms of all types. */
    private static final BytesRef WHOLE_DOUBLE = new BytesRef(new byte[] {(byte) 0xFF});

    /** Marks the rows of {@link #dottedNames}. It also sorts after the terms of all types. */
    static final BytesRef DOTTED_NAME = new BytesRef(new byte[] {(byte) 0xFE});

    private final InvertedIndex postings;
    private final TermRanges dottedNames;
    private final Map<TermType, Integer> starts;
    private final Map<TermType, Integer> ends;
    private final boolean hasWholeDoubles;

    // The terms before this one describe whole values. The others describe array elements.
    private final int firstElementTerm;

    FieldIndex(InvertedIndex postings) {
        this.postings = postings;
        InvertedIndex verified = postings.verified();
        starts = new EnumMap<>(TermType.class);
        ends = new EnumMap<>(TermType.class);
        for (TermType type : TermType.values()) {
            starts.put(type, verified.search(term(type, null), 1, /* skipEqual= */ false));
            ends.put(type, verified.search(term(type, null), 1, /* skipEqual= */ true));
        }
        hasWholeDoubles = verified.find(WHOLE_DOUBLE) != TermDictionary.ABSENT;
        dottedNames = find(verified, DOTTED_NAME);
        firstElementTerm = start(TermType.BOOLEAN_ELEMENT);
    }

    private FieldIndex(FieldIndex shared, InvertedIndex postings) {
        this.postings = postings;
        starts = shared.starts;
        ends = shared.ends;
        hasWholeDoubles = shared.hasWholeDoubles;
        dottedNames = shared.dottedNames;
        firstElementTerm = shared.firstElementTerm;
    }

    /** See {@link InvertedIndex#verified}. */
    public FieldIndex verified() {
        return new FieldIndex(this, postings.verified());
    }

    /** Adds the terms of a row's value. */
    static void addTerms(@Nullable Object value, BytesRefBuilder buffer, InvertedIndexBuilder row) {
        addTerm(TermType.of(value), value, buffer, row);
        if (!(value instanceof List<?> elements)) return;
        for (Object element : elements) {
            TermType type = TermType.ofElement(element);
            if (type != null) addTerm(type, element, buffer, row);
        }
    }

    private static void addTerm(
            TermType type,
            @Nullable Object value,
            BytesRefBuilder buffer,
            InvertedIndexBuilder row) {
        if (value instanceof Double real && real == Math.rint(real)) row.add(WHOLE_DOUBLE);
        type.encode(value, buffer);
        row.add(buffer.get());
    }

    /** Returns whether a value such as 5.0 was indexed, which has the term of the integer 5. */
    public boolean hasWholeDoubles() {
        return hasWholeDoubles;
    }

    /** Returns all terms of a type. */
    public TermRanges all(TermType type) {
        return TermRanges.of(start(type), end(type));
    }

    /** Returns the terms of all values other than null. */
    public TermRanges notNull() {
        return TermRanges.of(end(TermType.NULL), firstElementTerm);
    }

    /** Returns the term of a value, if the index has it. */
    public TermRanges equalTo(TermType type, Object value) {
        return find(postings, term(type, value));
    }

    private static TermRanges find(InvertedIndex postings, BytesRef bytes) {
        int term = postings.find(bytes);
        return term == TermDictionary.ABSENT ? TermRanges.NONE : TermRanges.of(term, term + 1);
    }

    /** Returns the terms of a type whose values are all less than a value. */
    public TermRanges below(TermType type, Object value) {
        return TermRanges.of(start(type), search(type, value, /* skipEqual= */ false));
    }

    /** Returns the terms of a type whose values are all greater than a value. */
    public TermRanges above(TermType type, Object value) {
        return TermRanges.of(search(type, value, /* skipEqual= */ true), end(type));
    }

    /** Returns the terms of a type that are neither {@link #below} nor {@link #above} a value. */
    public TermRanges tiedWith(TermType type, Object value) {
        return TermRanges.of(
                search(type, value, /* skipEqual= */ false),
                search(type, value, /* skipEqual= */ true));
    }

    /** Returns the terms of the numbers and numeric elements from {@code from} up to {@code to}. */
    public TermRanges numbers(long from, long to) {
        return numbers(TermType.NUMBER, from, to).or(numbers(TermType.NUMBER_ELEMENT, from, to));
    }

    private TermRanges numbers(TermType type, long from, long to) {
        if (start(type) == end(type)) return TermRanges.NONE;
        return TermRanges.of(
                search(type, from, /* skipEqual= */ false),
                search(type, to, /* skipEqual= */ false));
    }

    /** Returns the terms of the strings with a prefix. An ambiguous prefix gives a superset. */
    public TermRanges startingWith(TermType type, String prefix) {
        BytesRef term = orderedBytes(type, prefix);
        return TermRanges.of(
                postings.search(term, term.length, /* skipEqual= */ false),
                postings.search(term, term.length, /* skipEqual= */ true));
    }

    /** Returns the terms of whole values, of which each row has exactly one. */
    public TermRanges wholeValues() {
        return TermRanges.of(0, firstElementTerm);
    }

    /** Returns the term of the rows whose value is from a top-level field with a dotted name. */
    public TermRanges dottedNames() {
        return dottedNames;
    }

    /** Returns the number of rows with these terms. An array counts once per matching element. */
    public long count(TermRanges selected) {
        long count = 0;
        for (int range = 0; range < selected.rangeCount(); range++)
            count += postings.start(selected.to(range)) - postings.start(selected.from(range));
        return count;
    }

    /** Returns the rows with any of these terms, which are all of values or all of elements. */
    public FixedBitSet rows(TermRanges selected) {
        int rowCount = postings.size();
        var result = new FixedBitSet(rowCount);
        // Every row has exactly one term of a value, so the smaller side gives the result.
        boolean inverted = count(selected) > rowCount / 2 && selected.from(0) < firstElementTerm;
        TermRanges listed = inverted ? wholeValues().andNot(selected) : selected;
        for (int range = 0; range < listed.rangeCount(); range++)
            postings.addRows(listed.from(range), listed.to(range), result);
        if (inverted) result.flip(0, rowCount);
        return result;
    }

    @Override
    public long ramBytesUsed() {
        return postings.ramBytesUsed();
    }

    private int search(TermType type, Object value, boolean skipEqual) {
        return postings.search(orderedBytes(type, value), TermType.ORDERED_BYTES_MAX, skipEqual);
    }

    private static BytesRef orderedBytes(TermType type, Object value) {
        BytesRef term = term(type, value);
        return new BytesRef(
                term.bytes, term.offset, Math.min(term.length, TermType.ORDERED_BYTES_MAX));
    }

    private int start(TermType type) {
        return Objects.requireNonNull(starts.get(type));
    }

    private int end(TermType type) {
        return Objects.requireNonNull(ends.get(type));
    }

    private static BytesRef term(TermType type, @Nullable Object value) {
        var term = new BytesRefBuilder();
        type.encode(value, term);
        return term.get();
    }
}
