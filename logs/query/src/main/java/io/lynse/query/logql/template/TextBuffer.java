package io.lynse.query.logql.template;

/** Builds a text, and charges each part before it is added. */
final class TextBuffer {
    private final Evaluation evaluation;
    private final StringBuilder text = new StringBuilder();

    TextBuffer(Evaluation evaluation) {
        this.evaluation = evaluation;
    }

    TextBuffer add(String part) {
        evaluation.charge(part.length());
        text.append(part);
        return this;
    }

    TextBuffer add(String source, int from, int to) {
        evaluation.charge(to - from);
        text.append(source, from, to);
        return this;
    }

    TextBuffer addCodePoint(int point) {
        evaluation.charge(Character.charCount(point));
        text.appendCodePoint(point);
        return this;
    }

    /** Adds nothing if the count is not positive. */
    TextBuffer repeat(String part, long count) {
        if (count <= 0 || part.isEmpty()) return this;
        evaluation.charge(Math.min(count, Integer.MAX_VALUE) * part.length());
        text.repeat(part, (int) count);
        return this;
    }

    Evaluation evaluation() {
        return evaluation;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
