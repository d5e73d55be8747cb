package io.lynse.query.aggregate;

/**
 * An accumulator that also takes the numbers of a column without boxing. This is a class because a
 * virtual call is cheaper than an interface call, and each row makes one.
 */
abstract class NumberAccumulator implements Accumulator {
    abstract void addLong(long number);

    abstract void addDouble(double number);

    @Override
    public void add(Object value, RowTime time) {
        if (value instanceof Long whole) addLong(whole);
        else addDouble(((Number) value).doubleValue());
    }
}
