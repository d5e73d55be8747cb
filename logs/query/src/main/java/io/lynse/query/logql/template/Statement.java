package io.lynse.query.logql.template;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Text, an action or a control structure of a template. */
sealed interface Statement {
    /** How the enclosing loop goes on. */
    enum Flow {
        NEXT,
        BREAK,
        CONTINUE
    }

    Flow execute(Evaluation run, Object dot, TextBuffer out);

    record Block(List<Statement> statements) implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            run.count(statements.size());
            for (int index = 0; index < statements.size(); index++) {
                Flow flow = statements.get(index).execute(run, dot, out);
                if (flow != Flow.NEXT) return flow;
            }
            return Flow.NEXT;
        }
    }

    record Text(String text) implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            out.add(text);
            return Flow.NEXT;
        }
    }

    /** Prints the value of a pipeline, unless the pipeline sets a variable. */
    record Action(Expression.Pipeline pipeline) implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            Object value = pipeline.evaluate(run, dot);
            if (pipeline.slots().isEmpty())
                ValuePrinter.print(value instanceof Values.Nil ? Values.NO_VALUE : value, out);
            return Flow.NEXT;
        }
    }

    record Jump(Flow flow) implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            return flow;
        }
    }

    record Branch(Expression condition, Statement body) {}

    /** {@code if}, or {@code with}, which also makes the value of the condition the dot. */
    record Conditional(boolean setsDot, List<Branch> branches, Statement otherwise)
            implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            for (Branch branch : branches) {
                Object value = branch.condition.evaluate(run, dot);
                if (Values.isTrue(value))
                    return branch.body.execute(run, setsDot ? value : dot, out);
            }
            return otherwise.execute(run, dot, out);
        }
    }

    record Range(Expression.Pipeline source, Statement body, Statement otherwise)
            implements Statement {
        @Override
        public Flow execute(Evaluation run, Object dot, TextBuffer out) {
            if (iterate(source.evaluate(run, dot), run, out)) return Flow.NEXT;
            // In Go, a break in the else branch ends this loop, and not the enclosing one.
            return otherwise.execute(run, dot, out) == Flow.CONTINUE ? Flow.CONTINUE : Flow.NEXT;
        }

        /** Returns whether the value has an element. */
        private boolean iterate(Object value, Evaluation run, TextBuffer out) {
            if (value instanceof Values.Nil) return false;
            if (value instanceof List<?> list) {
                for (int index = 0; index < list.size(); index++) {
                    if (!visit((long) index, Objects.requireNonNull(list.get(index)), run, out))
                        break;
                }
                return !list.isEmpty();
            }
            Map<?, ?> entries = Values.entries(value);
            if (entries != null) {
                for (Map.Entry<?, ?> entry : entries.entrySet()) {
                    if (!visit(
                            Objects.requireNonNull(entry.getKey()),
                            Objects.requireNonNull(entry.getValue()),
                            run,
                            out)) break;
                }
                return !entries.isEmpty();
            }
            Long count = Values.integer(value);
            if (count == null)
                throw new TemplateException(
                        "range: cannot iterate over the type " + Values.typeName(value));
            if (source.slots().size() > 1)
                throw new TemplateException("range: a number has only one variable");
            for (long index = 0; index < count; index++) {
                Object element =
                        value instanceof TypedInteger typed
                                ? new TypedInteger(typed.type(), index)
                                : Long.valueOf(index);
                if (!visit(element, element, run, out)) break;
            }
            return count > 0;
        }

        /** Returns false after a break. */
        private boolean visit(Object key, Object element, Evaluation run, TextBuffer out) {
            run.countIteration();
            List<Integer> slots = source.slots();
            if (slots.size() > 1) run.set(slots.getFirst(), key);
            if (!slots.isEmpty()) run.set(slots.getLast(), element);
            return body.execute(run, element, out) != Flow.BREAK;
        }
    }
}
