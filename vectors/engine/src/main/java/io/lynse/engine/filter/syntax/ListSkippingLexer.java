package io.lynse.engine.filter.syntax;

import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterOutline.ValueList;

import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.Token;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * Hides the {@linkplain ValueList lists of values} from the parser, whose tokens and tree nodes
 * would take hundreds of bytes per value. {@link ListReader} reads them from the text instead.
 */
public final class ListSkippingLexer extends WhereLexer {
    private static final ValueList EMPTY = new ValueList(0, 0, 0);

    /** A list's offsets in code points, which the lexer counts. */
    private record Span(int start, int end) {}

    private final String text;
    private final Queue<Span> ahead = new ArrayDeque<>();
    private final Map<Integer, ValueList> byEnd = new HashMap<>();

    public ListSkippingLexer(Condition condition) {
        super(CharStreams.fromString(condition.text()));
        text = condition.text();
        int chars = 0;
        int codePoints = 0;
        for (ValueList list : condition.outline().lists()) {
            int start = codePoints + text.codePointCount(chars, list.start());
            codePoints = start + text.codePointCount(list.start(), list.end());
            chars = list.end();
            ahead.add(new Span(start, codePoints));
            byEnd.put(codePoints, list);
        }
    }

    @Override
    public Token nextToken() {
        if (ahead.peek() instanceof Span next && next.start == getCharIndex())
            getInputStream().seek(ahead.remove().end);
        return super.nextToken();
    }

    /** Returns the values that were skipped before a closing parenthesis, if any. */
    ListReader skippedBefore(Token parenthesis) {
        return new ListReader(text, byEnd.getOrDefault(parenthesis.getStartIndex(), EMPTY));
    }
}
