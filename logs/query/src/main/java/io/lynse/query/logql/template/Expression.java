package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** A part of an action that has a value. */
sealed interface Expression {
    /** Throws {@link TemplateException} if the data does not fit. */
    Object evaluate(Evaluation run, Object dot);

    /** An expression that can take arguments. */
    sealed interface Callable extends Expression {
        /**
         * Evaluates the expression with the result of the previous command as its last argument.
         */
        Object call(Evaluation run, Object dot, @Nullable Object piped);

        @Override
        default Object evaluate(Evaluation run, Object dot) {
            return call(run, dot, null);
        }
    }

    record Literal(Object value) implements Expression {
        @Override
        public Object evaluate(Evaluation run, Object dot) {
            return value;
        }
    }

    record Dot() implements Expression {
        @Override
        public Object evaluate(Evaluation run, Object dot) {
            return dot;
        }
    }

    record Variable(int slot) implements Expression {
        @Override
        public Object evaluate(Evaluation run, Object dot) {
            return run.variable(slot);
        }
    }

    /** {@code __line__}, which computes no text and is therefore not charged. */
    record Line() implements Expression {
        @Override
        public Object evaluate(Evaluation run, Object dot) {
            return run.line().line();
        }
    }

    /** A command that Go accepts when it parses, and rejects when it runs. */
    record Failure(String message) implements Callable {
        @Override
        public Object call(Evaluation run, Object dot, @Nullable Object piped) {
            throw new TemplateException(message);
        }
    }

    record FunctionCall(String name, TemplateFunction function, List<Expression> arguments)
            implements Callable {
        @Override
        public Object call(Evaluation run, Object dot, @Nullable Object piped) {
            return function.apply(name, values(function, arguments, run, dot, piped), run);
        }
    }

    /** {@code and} or {@code or}, which return the first argument that decides the result. */
    record ShortCircuit(boolean decisive, List<Expression> arguments) implements Callable {
        @Override
        public Object call(Evaluation run, Object dot, @Nullable Object piped) {
            Object last = null;
            for (Expression argument : arguments) {
                run.count(QueryWork.ITEM_STEPS);
                last = argument.evaluate(run, dot);
                if (Values.isTrue(last) == decisive) return last;
            }
            if (piped != null) return piped;
            if (last == null)
                throw new TemplateException(
                        (decisive ? "or" : "and") + ": expected at least 1 argument");
            return last;
        }
    }

    /** A chain of keys, fields and methods. The arguments belong to its last name. */
    record Fields(Expression receiver, List<String> names, List<Expression> arguments)
            implements Callable {
        @Override
        public Object call(Evaluation run, Object dot, @Nullable Object piped) {
            Object value = receiver.evaluate(run, dot);
            int last = names.size() - 1;
            for (int index = 0; index < last; index++)
                value = select(value, names.get(index), List.of(), run, dot, null);
            return select(value, names.get(last), arguments, run, dot, piped);
        }

        private static Object select(
                Object receiver,
                String name,
                List<Expression> arguments,
                Evaluation run,
                Object dot,
                @Nullable Object piped) {
            run.count(16);
            if (receiver == Values.Nil.ABSENT) return receiver;
            Object value =
                    receiver instanceof Struct struct
                            ? struct.fields().get(name)
                            : Values.member(receiver, name);
            if (value != null) {
                if (arguments.isEmpty() && piped == null) return Values.imported(value);
                throw new TemplateException("." + name + " is not a method, but has arguments");
            }
            TemplateFunction method = TimeMethods.find(receiver, name);
            if (method == null)
                throw new TemplateException(
                        "the type " + Values.typeName(receiver) + " has no field ." + name);
            return method.apply(name, values(method, arguments, run, dot, piped), run);
        }
    }

    /**
     * Commands that pass their results on, and the slots of the variables that get the last one.
     */
    record Pipeline(Expression first, List<Callable> rest, List<Integer> slots)
            implements Expression {
        @Override
        public Object evaluate(Evaluation run, Object dot) {
            run.count(QueryWork.ITEM_STEPS);
            Object value = result(first.evaluate(run, dot));
            for (int index = 0; index < rest.size(); index++)
                value = result(rest.get(index).call(run, dot, value));
            for (int index = 0; index < slots.size(); index++) run.set(slots.get(index), value);
            return value;
        }

        private static Object result(Object value) {
            return value == Values.Nil.MEMBER ? Values.Nil.ABSENT : value;
        }
    }

    private static List<Object> values(
            TemplateFunction function,
            List<Expression> arguments,
            Evaluation run,
            Object dot,
            @Nullable Object piped) {
        var values = new ArrayList<Object>(arguments.size() + 1);
        for (Expression argument : arguments) {
            values.add(
                    argument instanceof Literal(Object literal)
                            ? function.parameter(values.size()).fromLiteral(literal)
                            : argument.evaluate(run, dot));
        }
        if (piped != null) values.add(piped);
        return values;
    }
}
