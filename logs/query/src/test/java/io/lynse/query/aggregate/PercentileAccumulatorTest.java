package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

class PercentileAccumulatorTest {
    private static final int COUNT = 60_000;

    private static PercentileAccumulator accumulator() {
        var budget =
                new QueryBudget(MemoryBudget.unlimited(), Deadline.after(Duration.ofMinutes(1)));
        return new PercentileAccumulator(new TableMemory(budget));
    }

    private static void merge(Accumulator from, Accumulator into) {
        var out = new ValueOutput();
        from.write(out);
        into.merge(new ValueInput(out.take()));
    }

    private static double value(String distribution, int index, Random random) {
        return switch (distribution) {
            case "ascending" -> index;
            case "descending" -> -index;
            case "converging" -> (index % 2 == 0 ? 1.0 : -1.0) / (1 + index);
            case "huge" -> Double.MAX_VALUE * (random.nextBoolean() ? 1 : -1);
            case "all exponents" -> Math.scalb(random.nextGaussian(), random.nextInt(-1000, 1000));
            case "heavy tail" -> Math.exp(4 * random.nextGaussian());
            case "few values" -> random.nextInt(10) < 7 ? 200 : 100 * random.nextInt(3, 6);
            case "small integers" -> Math.floor(-20 * Math.log(1 - random.nextDouble()));
            case "wide integers" -> Math.floor(Math.exp(6 + random.nextGaussian()));
            case "repeats, then distinct" ->
                    index % 15_000 < 6_000 ? random.nextInt(-3, 4) : random.nextGaussian();
            default -> 0.1;
        };
    }

    private static @Nullable Object percentile(Accumulator accumulator, double percent) {
        return accumulator.result(
                new AggregateCall(AggregateCall.Kind.PERCENTILE, null, percent, "p"));
    }

    @Test
    void countedAndBufferedValuesOfTwoThreadsAreSentExactlyUpTo10000() {
        var random = new Random(1);
        double[] uncounted = {-0.0, -1, 0.5, 65_536, 1e300};
        var values = new double[10_000];
        Arrays.setAll(values, i -> i % 7 == 0 ? uncounted[i % 5] : random.nextInt(1 + i / 4));
        PercentileAccumulator first = accumulator();
        PercentileAccumulator second = accumulator();
        for (int i = 0; i < values.length; i++) (i % 3 == 0 ? first : second).addDouble(values[i]);
        assertThat(second.isCondensed()).isTrue();
        first.moveFrom(second);
        merge(second, first);

        var out = new ValueOutput();
        first.write(out);
        var in = new ValueInput(out.take());
        assertThat(in.readBoolean()).isFalse();
        var sent = new double[in.readCount()];
        in.readDoubles(sent, 0, sent.length);
        Arrays.sort(sent);
        Arrays.sort(values);
        assertThat(Arrays.equals(sent, values)).isTrue();

        first.addLong(1);
        assertThat(first.isApproximate()).isTrue();
    }

    @Test
    void fullCountersLoseNoValue() {
        PercentileAccumulator first = accumulator();
        PercentileAccumulator second = accumulator();
        for (int i = 0; i < 120_000; i++) first.addLong(7);
        for (int i = 0; i < 80_000; i++) second.addLong(i % 2 == 0 ? 7 : 9);
        first.moveFrom(second);

        var out = new ValueOutput();
        first.write(out);
        var in = new ValueInput(out.take());
        assertThat(in.readBoolean()).isTrue();
        var weights = new HashMap<Double, Long>();
        for (int left = in.readCount(); left > 0; left--)
            weights.merge(in.readDouble(), in.readLong(), Long::sum);
        assertThat(weights).isEqualTo(Map.of(7.0, 160_000L, 9.0, 40_000L));
    }

    @Test
    void bufferedValuesTakeTheirRanksBetweenCountedIntegers() {
        PercentileAccumulator accumulator = accumulator();
        for (int i = 0; i < 16_000; i++) accumulator.addLong(i % 2);
        double[] uncounted = {900.5, 0.5, -3, -0.0};
        for (int i = 0; i < 4_000; i++) accumulator.addDouble(uncounted[i % 4]);

        Map.of(4, -3.0, 11, 0.0, 49, 0.0, 51, 0.5, 54, 0.5, 56, 1.0, 94, 1.0, 96, 900.5)
                .forEach((percent, value) ->
                        assertThat(percentile(accumulator, percent))
                                .as("p%d", percent)
                                .isEqualTo(value));
    }

    @Test
    void mergesBothEncodingsOfRelease030() {
        var exact = new ValueOutput().writeBoolean(false).writeLong(1).writeDouble(20);
        var centroids = new ValueOutput().writeBoolean(true).writeLong(2);
        centroids.writeDouble(10).writeLong(9_999).writeDouble(30).writeLong(9_999);
        PercentileAccumulator accumulator = accumulator();
        accumulator.merge(new ValueInput(exact.take()));
        accumulator.merge(new ValueInput(centroids.take()));

        assertThat(percentile(accumulator, 10)).isEqualTo(10.0);
        assertThat(percentile(accumulator, 50)).isEqualTo(20.0);
        assertThat(percentile(accumulator, 90)).isEqualTo(30.0);
    }

    @Test
    void valuesThatAreNotFiniteAffectOnlyTheirOwnRanks() {
        double[] values = {Double.NEGATIVE_INFINITY, 1.5, Double.POSITIVE_INFINITY, -Double.NaN};
        PercentileAccumulator accumulator = accumulator();
        for (int i = 0; i < COUNT; i++) accumulator.addDouble(values[i % 4]);

        assertThat(percentile(accumulator, 26)).isEqualTo(1.5);
        assertThat(percentile(accumulator, 49)).isEqualTo(1.5);
        for (int percent : new int[] {10, 60, 90})
            assertThat(percentile(accumulator, percent)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ascending", "converging", "small integers", "wide integers"})
    void memoryIsBoundedAndProportionalToTheValuesOfASmallGroup(String distribution) {
        var random = new Random(1);
        MemoryBudget memory = MemoryBudget.unlimited();
        var table = new TableMemory(new QueryBudget(memory, Deadline.after(Duration.ofMinutes(1))));
        for (int group = 0; group < 100; group++) {
            var small = new PercentileAccumulator(table);
            for (int i = 0; i < 300; i++) small.addDouble(value(distribution, i, random));
        }
        long smallBytes = memory.usedBytes();
        assertThat(smallBytes).isBetween(100 * 300 * 2L, 100 * 300 * 16L);

        var large = new PercentileAccumulator(table);
        for (int i = 0; i < 3 * COUNT; i++) large.addDouble(value(distribution, i, random));
        assertThat(memory.usedBytes() - smallBytes).isLessThan(256 << 10);
    }

    @Test
    void percentileInsideTheRanksOfAFrequentValueIsThatValue() {
        PercentileAccumulator accumulator = accumulator();
        for (int i = 0; i < COUNT; i++) accumulator.add(i % 10 * 0.1, RowTime.UNUSED);

        for (int percent = 1; percent <= 99; percent++) {
            if (percent % 10 == 0) continue;
            int tenth = percent / 10;
            var call = new AggregateCall(AggregateCall.Kind.PERCENTILE, null, percent, "p");
            assertThat(accumulator.result(call)).as("p%d", percent).isEqualTo(tenth * 0.1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ascending",
                "descending",
                "converging",
                "huge",
                "all exponents",
                "heavy tail",
                "few values",
                "small integers",
                "wide integers",
                "repeats, then distinct",
                "constant"
            })
    void rankErrorStaysBelowOnePercentThroughTwoLevelsOfMerges(String distribution) {
        var random = new Random(1);
        var values = new double[COUNT];
        Arrays.setAll(values, index -> value(distribution, index, random));
        PercentileAccumulator coordinator = accumulator();
        for (int[] bounds : new int[][] {{0, 15_000, 30_000}, {30_000, 33_000, COUNT}}) {
            PercentileAccumulator shard = accumulator();
            for (int part = 0; part < 2; part++) {
                PercentileAccumulator thread = accumulator();
                for (int i = bounds[part]; i < bounds[part + 1]; i++)
                    thread.add(values[i], RowTime.UNUSED);
                if (bounds[0] == 0) shard.moveFrom(thread);
                merge(thread, shard);
            }
            merge(shard, coordinator);
        }

        Arrays.sort(values);
        for (int percent = 1; percent <= 99; percent++) {
            var call = new AggregateCall(AggregateCall.Kind.PERCENTILE, null, percent, "p");
            assertThat((Double) coordinator.result(call))
                    .as("p%d", percent)
                    .isBetween(
                            values[(COUNT - 1) * (percent - 1) / 100],
                            values[(COUNT - 1) * (percent + 1) / 100]);
        }
    }
}
