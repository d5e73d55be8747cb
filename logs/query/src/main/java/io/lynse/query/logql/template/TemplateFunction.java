package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A function that templates can call.
 *
 * @param rest the type of any further arguments, or null if there can be none
 */
public record TemplateFunction(Body body, List<Parameter> parameters, @Nullable Parameter rest) {
    /** Computes the result, or throws {@link TemplateException}. */
    public interface Body {
        Object apply(Call call);
    }

    public static TemplateFunction of(Body body, Parameter... parameters) {
        return new TemplateFunction(body, List.of(parameters), null);
    }

    /** Returns a function that also takes any number of further arguments. */
    public TemplateFunction andMore(Parameter type) {
        return new TemplateFunction(body, parameters, type);
    }

    /** Returns ANY for a surplus argument, which {@link #apply} refuses. */
    Parameter parameter(int index) {
        if (index < parameters.size()) return parameters.get(index);
        return rest == null ? Parameter.ANY : rest;
    }

    /** Checks the arguments, runs the body, and charges the text that the body has not charged. */
    Object apply(String name, List<Object> arguments, Evaluation evaluation) {
        try {
            if (arguments.size() < parameters.size()
                    || (rest == null && arguments.size() > parameters.size()))
                throw new TemplateException(
                        "expected "
                                + (rest == null ? "" : "at least ")
                                + parameters.size()
                                + " arguments, but got "
                                + arguments.size());
            for (int index = 0; index < arguments.size(); index++) {
                Object argument = parameter(index).require(arguments.get(index));
                evaluation.count(
                        QueryWork.ITEM_STEPS
                                + (argument instanceof String text ? text.length() : 0));
            }
            long before = evaluation.chargedChars();
            Object result = body.apply(new Call(arguments, evaluation));
            if (result instanceof String text)
                evaluation.charge(
                        Math.max(text.length() - (evaluation.chargedChars() - before), 0));
            return Values.imported(result);
        } catch (TemplateException failed) {
            throw new TemplateException(name + ": " + failed.getMessage());
        }
    }
}
