package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.Deadline;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.Arrays;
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
            case "heavy tail" -> Math.exp(4 * random.nextGaussian());
            case "few values" -> random.nextInt(10) < 7 ? 200 : 100 * random.nextInt(3, 6);
            case "small integers" -> Math.floor(-20 * Math.log(1 - random.nextDouble()));
            case "wide integers" -> Math.floor(Math.exp(6 + random.nextGaussian()));
            case "repeats, then distinct" ->
                    index % 15_000 < 6_000 ? random.nextInt(-3, 4) : random.nextGaussian();
            default -> 0.1;
        };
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
