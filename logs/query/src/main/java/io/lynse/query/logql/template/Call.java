package io.lynse.query.logql.template;

import io.lynse.query.logql.template.time.GoTime;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The arguments of one call of a function. Each has the type of its {@link Parameter}. */
public final class Call {
    private final List<Object> arguments;
    private final Evaluation evaluation;

    Call(List<Object> arguments, Evaluation evaluation) {
        this.arguments = arguments;
        this.evaluation = evaluation;
    }

    public int size() {
        return arguments.size();
    }

    public Object get(int index) {
        return arguments.get(index);
    }

    /** Is like {@link #get}, but returns an integer of any type as a Long. */
    public Object plain(int index) {
        return get(index) instanceof TypedInteger typed ? Long.valueOf(typed.value()) : get(index);
    }

    public String string(int index) {
        return (String) get(index);
    }

    public long integer(int index) {
        return (Long) plain(index);
    }

    public double number(int index) {
        return (Double) get(index);
    }

    /** Calls one of Go's or Loki's functions. */
    public Object invoke(String name, Object... values) {
        return Objects.requireNonNull(Functions.ALL.get(name), name)
                .apply(name, Stream.of(values).map(Values::imported).toList(), evaluation);
    }

    GoTime time(int index) {
        return (GoTime) get(index);
    }

    List<Object> from(int index) {
        return arguments.subList(index, arguments.size());
    }

    Evaluation evaluation() {
        return evaluation;
    }

    TextBuffer newBuffer() {
        return new TextBuffer(evaluation);
    }
}
