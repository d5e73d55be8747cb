package io.lynse.query.expression;

import com.google.re2j.Pattern;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.syntax.ScalarFunction;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The functions on multivalues. Each one also accepts the JSON text of an array. */
final class MultivalueFunctions {
    private static final Map<Character, Long> UNIT_SECONDS =
            Map.of('s', 1L, 'm', 60L, 'h', 3_600L, 'd', 86_400L, 'w', 604_800L);

    private MultivalueFunctions() {}

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case SPLIT -> call.each((text, by) -> split(Values.text(text), Values.text(by)));
            case MVAPPEND -> call.nullable(MultivalueFunctions::append);
            case MVCOUNT -> onElements(call, (elements, _) -> (long) elements.size());
            case MVINDEX -> onElements(call, MultivalueFunctions::index);
            case MVJOIN ->
                    onElements(
                            call, (elements, all) -> Multivalues.join(elements, text(all.get(1))));
            case MVDEDUP -> onElements(call, (elements, _) -> distinct(elements));
            case MVREVERSE ->
                    onElements(call, (elements, _) -> Multivalues.of(elements.reversed()));
            case MVSORT -> onElements(call, (elements, _) -> sort(elements));
            case MVZIP -> onElements(call.withDefault(3, ","), MultivalueFunctions::zip);
            case MVFIND ->
                    RegexCall.compile(
                            call,
                            (fixed, pattern) ->
                                    onElements(fixed, (elements, _) -> find(elements, pattern)));
            case MVRANGE -> call.withDefault(3, 1L).strict(MultivalueFunctions::range);
            case MVFILTER, MVMAP -> forEachElement(call);
            default -> throw call.wrongFamily();
        };
    }

    private interface OnElements {
        @Nullable Object apply(List<Object> elements, List<Object> arguments);
    }

    /** Gives null if the first argument has no elements. */
    private static Node onElements(FunctionCall call, OnElements body) {
        return call.strict(values -> {
            List<Object> elements = Multivalues.elementsOrJsonArray(values.getFirst());
            return elements.isEmpty() ? null : body.apply(elements, values);
        });
    }

    private static String text(Object value) {
        return Values.text(Multivalues.single(value));
    }

    private static @Nullable Object split(String text, String delimiter) {
        if (delimiter.isEmpty()) {
            int count = text.codePointCount(0, text.length());
            Multivalues.requireWithinLimit(count);
            QueryWork.allocate(count * (Multivalues.SLOT_BYTES + QueryBudget.sizeOf("x")));
            return Multivalues.of(text.codePoints().mapToObj(Character::toString).toList());
        }
        TextFunctions.requireSearchable(text, delimiter);
        var parts = new Multivalues.Builder();
        int from = 0;
        for (int at = TextFunctions.indexOf(text, delimiter, 0);
                at >= 0;
                at = TextFunctions.indexOf(text, delimiter, from)) {
            parts.add(text.substring(from, at));
            from = at + delimiter.length();
        }
        parts.add(text.substring(from));
        return parts.build();
    }

    private static @Nullable Object append(List<@Nullable Object> values) {
        var all = new Multivalues.Builder();
        for (Object value : values) all.add(Multivalues.elementsOrJsonArray(value));
        return all.build();
    }

    private static @Nullable Object index(List<Object> elements, List<Object> arguments) {
        Number start = Values.number(Multivalues.single(arguments.get(1)));
        Number end = Values.number(Multivalues.single(arguments.getLast()));
        if (start == null || end == null) return null;
        int size = elements.size();
        long first = Math.max(0, start.longValue() + (start.longValue() < 0 ? size : 0));
        long last = Math.min(size - 1, end.longValue() + (end.longValue() < 0 ? size : 0));
        return first > last ? null : Multivalues.of(elements.subList((int) first, (int) last + 1));
    }

    private static @Nullable Object distinct(List<Object> elements) {
        return Multivalues.of(Multivalues.distinct(elements));
    }

    private static @Nullable Object sort(List<Object> elements) {
        Comparator<Object> byText = Comparator.comparing(Values::text, Values::compareText);
        return Multivalues.of(elements.stream().sorted(byText).toList());
    }

    private static @Nullable Object zip(List<Object> left, List<Object> arguments) {
        List<Object> right = Multivalues.elementsOrJsonArray(arguments.get(1));
        String delimiter = text(arguments.get(2));
        var pairs = new Multivalues.Builder();
        for (int i = 0; i < Math.min(left.size(), right.size()); i++)
            pairs.add(Multivalues.join(List.of(left.get(i), right.get(i)), delimiter));
        return pairs.build();
    }

    private static @Nullable Object find(List<Object> elements, Pattern pattern) {
        for (int i = 0; i < elements.size(); i++) {
            if (Regexes.matcher(pattern, Values.text(elements.get(i))).find()) return (long) i;
        }
        return null;
    }

    /** Decimal arithmetic makes a step of 0.1 end where a person expects. */
    private static @Nullable Object range(List<Object> arguments) {
        BigDecimal start = ConversionFunctions.decimal(Multivalues.single(arguments.get(0)));
        BigDecimal end = ConversionFunctions.decimal(Multivalues.single(arguments.get(1)));
        BigDecimal step = step(Multivalues.single(arguments.get(2)));
        if (start == null || end == null || step == null || step.signum() == 0) return null;
        double count = end.subtract(start).divide(step, 0, RoundingMode.CEILING).doubleValue();
        Multivalues.requireWithinLimit((long) count);
        QueryWork.requireRoom((long) count * (Multivalues.SLOT_BYTES + QueryBudget.sizeOf(0L)));
        var numbers = new Multivalues.Builder();
        if (isSmallInteger(start) && isSmallInteger(end) && isSmallInteger(step)) {
            for (int i = 0; i < count; i++) numbers.add(start.longValue() + i * step.longValue());
            return numbers.build();
        }
        for (int i = 0; i < count; i++) {
            BigDecimal number = start.add(step.multiply(BigDecimal.valueOf(i)));
            // Removing the zeros takes quadratic time.
            QueryWork.count(QueryWork.ITEM_STEPS + (long) number.precision() * number.precision());
            numbers.add(Values.number(number.stripTrailingZeros().toPlainString()));
        }
        return numbers.build();
    }

    private static boolean isSmallInteger(BigDecimal number) {
        return number.scale() == 0 && number.precision() <= 18;
    }

    private static @Nullable BigDecimal step(Object value) {
        if (!(value instanceof String text) || text.isEmpty())
            return ConversionFunctions.decimal(value);
        Long unit = UNIT_SECONDS.get(text.charAt(text.length() - 1));
        if (unit == null) return ConversionFunctions.decimal(text);
        BigDecimal count = ConversionFunctions.decimal(text.substring(0, text.length() - 1));
        return count == null ? null : count.multiply(BigDecimal.valueOf(unit));
    }

    /** The parser passes the elements, the expression, and the name that stands for an element. */
    private static Node forEachElement(FunctionCall call) {
        String field = Objects.requireNonNull(call.literal(2));
        boolean filters = call.function() == ScalarFunction.MVFILTER;
        return row -> {
            var scope = new ElementScope(row, field);
            var results = new Multivalues.Builder();
            for (Object element : Multivalues.elementsOrJsonArray(call.argument(0).evaluate(row))) {
                long mark = QueryWork.mark();
                Object result = call.argument(1).evaluate(scope.at(element));
                QueryWork.releaseTo(mark);
                if (!filters) results.add(result);
                else if (result instanceof Boolean keeps && keeps) results.add(element);
            }
            return results.build();
        };
    }
}
