package io.lynse.query.expression;

import com.google.re2j.Pattern;

import io.lynse.query.budget.Regexes;
import io.lynse.query.syntax.RegexValidator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/** A call whose second argument is a regular expression that is computed for each row. */
final class RegexCall implements Node {
    /** The cost of compiling, in the steps of {@link ElementScope}. */
    private static final int COMPILE_STEPS = 1 << 12;

    private record Compiled(String regex, Node node) {}

    private final FunctionCall call;
    private final BiFunction<FunctionCall, Pattern, Node> body;

    /** Neighboring rows mostly have the same pattern. A race between threads is only a miss. */
    private volatile @Nullable Compiled last;

    /** The size of the largest pattern so far. */
    private final AtomicLong chargedBytes = new AtomicLong();

    private RegexCall(FunctionCall call, BiFunction<FunctionCall, Pattern, Node> body) {
        this.call = call;
        this.body = body;
    }

    /** Compiles a literal pattern once, because the parser has validated it. */
    static Node compile(FunctionCall call, BiFunction<FunctionCall, Pattern, Node> body) {
        String literal = call.literal(1);
        return literal != null
                ? body.apply(call, Regexes.compile(literal))
                : new RegexCall(call, body);
    }

    @Override
    public @Nullable Object evaluate(FieldLookup row) {
        Object value = call.argument(1).evaluate(row);
        if (value == null || Multivalues.single(value) instanceof List) return null;
        String regex = Values.text(Multivalues.single(value));
        Compiled compiled = last;
        if (compiled == null || !compiled.regex.equals(regex)) {
            ElementScope.chargeSteps(row, COMPILE_STEPS);
            // The constant keeps the body from evaluating the argument a second time.
            var arguments = new ArrayList<>(call.arguments());
            arguments.set(1, _ -> regex);
            var fixed = new FunctionCall(call.function(), call.expressions(), arguments);
            Pattern pattern = RegexValidator.compileComputed(regex);
            long bytes = Regexes.heapBytes(pattern);
            long charged = chargedBytes.getAndAccumulate(bytes, Math::max);
            if (bytes > charged) Regexes.retain(bytes - charged);
            compiled = new Compiled(regex, body.apply(fixed, pattern));
            last = compiled;
        }
        return compiled.node.evaluate(row);
    }
}
