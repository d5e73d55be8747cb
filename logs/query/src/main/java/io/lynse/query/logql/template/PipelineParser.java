package io.lynse.query.logql.template;

import com.google.re2j.Pattern;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.template.text.Numerals;
import io.lynse.query.logql.template.text.Quoting;
import io.lynse.query.logql.template.text.Utf8;
import io.lynse.query.syntax.RegexValidator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Parses pipelines, resolves their variables, and records what they read. Not thread-safe. */
final class PipelineParser {
    static final int DEPTH_MAX = 64;

    private static final int ROOT_SLOT = 0;
    private static final Set<String> UNSUPPORTED_ACTIONS = Set.of("define", "template", "block");

    private record Declared(String name, int slot) {}

    private final TemplateScanner in;
    private final Map<String, TemplateFunction> extraFunctions;
    private final boolean readsLines;
    private final List<Declared> visible = new ArrayList<>();
    private final Set<String> rootFields = new HashSet<>();
    private final Set<String> calledFunctions = new HashSet<>();
    private final Map<String, Pattern> patterns = new HashMap<>();

    /** The uses of the root value as a whole. Without one, no other value can be the root. */
    private int wholeRootUses;

    private boolean dotIsRoot = true;
    private int slots;
    private int depth;

    PipelineParser(
            TemplateScanner in,
            List<String> variables,
            Map<String, TemplateFunction> extraFunctions,
            boolean readsLines) {
        this.in = in;
        this.extraFunctions = extraFunctions;
        this.readsLines = readsLines;
        declare("$");
        variables.forEach(name -> declare("$" + name));
    }

    ParsedTemplate template(Statement body) {
        return new ParsedTemplate(
                body,
                slots,
                Set.copyOf(rootFields),
                wholeRootUses > 0,
                Set.copyOf(calledFunctions),
                Map.copyOf(patterns));
    }

    /** Parses a part whose variables end with it. */
    <T> T scoped(Supplier<T> part) {
        int outer = visible.size();
        T result = nested(part);
        visible.subList(outer, visible.size()).clear();
        return result;
    }

    /** Parses the body of a control structure. */
    <T> T body(boolean setsDot, Supplier<T> part) {
        boolean wasRoot = dotIsRoot;
        int outer = visible.size();
        dotIsRoot &= !setsDot;
        T result = part.get();
        dotIsRoot = wasRoot;
        visible.subList(outer, visible.size()).clear();
        return result;
    }

    private <T> T nested(Supplier<T> part) {
        if (++depth > DEPTH_MAX)
            throw in.invalid("the template is nested deeper than " + DEPTH_MAX + " levels");
        T result = part.get();
        depth--;
        return result;
    }

    private int declare(String name) {
        visible.add(new Declared(name, slots));
        return slots++;
    }

    private int resolve(String name) {
        QueryWork.count(visible.size());
        for (Declared variable : visible.reversed()) {
            if (variable.name.equals(name)) return variable.slot;
        }
        throw in.invalid("the variable " + name + " is not declared");
    }

    Expression.Pipeline pipeline(int variablesMax) {
        List<String> targets = targets(variablesMax);
        boolean declares = !targets.isEmpty() && in.take(":=");
        if (!targets.isEmpty() && !declares) in.take("=");
        in.skipBlanks();
        Expression first = command();
        var rest = new ArrayList<Expression.Callable>();
        while (in.take("|")) {
            in.skipBlanks();
            if (in.atClose() || in.at(")")) break;
            rest.add(pipedCommand());
        }
        var targetSlots = new ArrayList<Integer>();
        for (String name : targets) targetSlots.add(declares ? declare(name) : resolve(name));
        return new Expression.Pipeline(first, List.copyOf(rest), List.copyOf(targetSlots));
    }

    /** Reads the variables before {@code :=} or {@code =}, or nothing. */
    private List<String> targets(int variablesMax) {
        int start = in.mark();
        var names = new ArrayList<String>();
        do {
            in.skipBlanks();
            String name = in.take(TemplateScanner.VARIABLE);
            if (name == null) break;
            names.add(name);
            in.skipBlanks();
            if (in.at(":=") || in.at("=")) return names;
        } while (names.size() < variablesMax && in.take(","));
        in.reset(start);
        return List.of();
    }

    private Expression.Callable pipedCommand() {
        int start = in.mark();
        Expression first = operand();
        if (first instanceof Expression.Literal || first instanceof Expression.Dot) {
            in.reset(start);
            throw in.unexpected("a function after |");
        }
        return withArguments(first, arguments());
    }

    private Expression command() {
        Expression first = operand();
        List<Expression> arguments = arguments();
        if (!arguments.isEmpty()) return withArguments(first, arguments);
        return first instanceof Expression.Literal(Values.Nil _)
                ? new Expression.Failure("nil is not a command")
                : first;
    }

    private List<Expression> arguments() {
        var arguments = new ArrayList<Expression>();
        while (true) {
            boolean isSeparated = in.skipBlanks();
            if (in.atClose() || in.at("|") || in.at(")")) return List.copyOf(arguments);
            if (!isSeparated) throw in.unexpected("a space, | or }}");
            arguments.add(operand());
        }
    }

    private Expression.Callable withArguments(Expression first, List<Expression> arguments) {
        return switch (first) {
            case Expression.FunctionCall(String name, TemplateFunction function, var _) -> {
                inspect(name, arguments);
                yield new Expression.FunctionCall(name, function, arguments);
            }
            case Expression.ShortCircuit logic ->
                    new Expression.ShortCircuit(logic.decisive(), arguments);
            case Expression.Fields fields ->
                    new Expression.Fields(fields.receiver(), fields.names(), arguments);
            default -> new Expression.Failure("a value that is not a function has arguments");
        };
    }

    /** Uses the literal arguments of a call. */
    private void inspect(String function, List<Expression> arguments) {
        if (!readsLines || arguments.isEmpty()) return;
        if (function.equals("index")
                && arguments.size() > 1
                && isRoot(arguments.getFirst())
                && arguments.get(1) instanceof Expression.Literal(String key)) {
            wholeRootUses--;
            rootFields.add(key);
        }
        if (RegexFunctions.ALL.containsKey(function)
                && arguments.getFirst() instanceof Expression.Literal(String regex)) compile(regex);
    }

    private void compile(String regex) {
        try {
            patterns.put(regex, RegexValidator.compileAt(regex, 1));
        } catch (QueryException refused) {
            if (refused.code() == QueryException.Code.QUERY_TOO_LARGE)
                throw in.invalid("the regular expression is too large");
            // As in Loki, an invalid expression is an error of each line that reaches it.
            if (refused.code() != QueryException.Code.INVALID_QUERY) throw refused;
        }
    }

    private boolean isRoot(Expression expression) {
        return expression instanceof Expression.Variable(int slot)
                ? slot == ROOT_SLOT
                : dotIsRoot && expression instanceof Expression.Dot;
    }

    private Expression operand() {
        List<String> names = fieldNames();
        Expression term = names.isEmpty() ? term() : new Expression.Dot();
        if (names.isEmpty()
                && !(term instanceof Expression.Literal || term instanceof Expression.Dot))
            names = fieldNames();
        if (names.isEmpty()) {
            if (isRoot(term)) wholeRootUses++;
            return term;
        }
        if (isRoot(term)) rootFields.add(names.getFirst());
        for (String name : names.subList(isRoot(term) ? 1 : 0, names.size())) {
            if (TimeMethods.UNSUPPORTED.contains(name))
                throw in.invalid("the method " + name + " is not supported");
        }
        return new Expression.Fields(term, names, List.of());
    }

    private List<String> fieldNames() {
        var names = new ArrayList<String>();
        for (String field = in.take(TemplateScanner.FIELD);
                field != null;
                field = in.take(TemplateScanner.FIELD)) names.add(field.substring(1));
        return List.copyOf(names);
    }

    private Expression term() {
        if (in.take("(")) {
            Expression pipeline = nested(() -> pipeline(1));
            if (!in.take(")")) throw in.unexpected(")");
            return pipeline;
        }
        String token = in.take(TemplateScanner.NUMBER);
        if (token != null) return new Expression.Literal(number(token));
        if (in.take(TemplateScanner.DOT) != null) return new Expression.Dot();
        token = in.take(TemplateScanner.QUOTED);
        if (token != null) return new Expression.Literal(quoted(token));
        token = in.take(TemplateScanner.VARIABLE);
        if (token != null) return new Expression.Variable(resolve(token));
        token = in.take(TemplateScanner.NAME);
        if (token == null) throw in.unexpected("a value or a function");
        return named(token);
    }

    private Expression named(String name) {
        return switch (name) {
            case "true", "false" -> new Expression.Literal(name.equals("true"));
            case "nil" -> new Expression.Literal(Values.Nil.ABSENT);
            case "and", "or" -> new Expression.ShortCircuit(name.equals("or"), List.of());
            default -> {
                if (readsLines && name.equals("__line__")) yield new Expression.Line();
                TemplateFunction function =
                        extraFunctions.getOrDefault(name, Functions.ALL.get(name));
                if (function == null)
                    throw in.invalid(
                            "the "
                                    + (UNSUPPORTED_ACTIONS.contains(name) ? "action " : "function ")
                                    + name
                                    + " is not supported");
                calledFunctions.add(name);
                yield new Expression.FunctionCall(name, function, List.of());
            }
        };
    }

    private Object number(String token) {
        Long integer = Numerals.integer(token);
        if (integer != null) return integer;
        Double number =
                token.chars().anyMatch(each -> ".eEpP".indexOf(each) >= 0)
                        ? Numerals.floating(token)
                        : null;
        if (number != null) return number;
        throw in.invalid(
                token.endsWith("i")
                        ? "complex numbers are not supported"
                        : "the number " + token + " is invalid or too large");
    }

    private Object quoted(String token) {
        if (token.startsWith("`")) return token.substring(1, token.length() - 1).replace("\r", "");
        String text = Quoting.unquote(token);
        if (text == null)
            throw in.invalid("the string has an invalid escape; double the backslash");
        if (token.startsWith("\"")) return text;
        if (Utf8.characters(text) != 1)
            throw in.invalid("single quotes must enclose one character");
        int point = text.codePointAt(0);
        return (long) (Utf8.isStrayByte(point) ? point & 0xFF : point);
    }
}
