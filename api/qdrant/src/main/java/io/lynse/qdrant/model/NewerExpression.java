package io.lynse.qdrant.model;

import io.qdrant.client.grpc.Points.Expression;
import io.qdrant.client.grpc.Points.SumExpression;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A formula expression whose operator is a {@link NewerField}.
 *
 * @param operator {@link NewerField#ACOSH} with one operand, {@link NewerField#MAX} or {@link
 *     NewerField#MIN}
 */
public record NewerExpression(NewerField operator, List<Expression> operands) {

    /** Returns null if the expression has none of these operators. */
    public static @Nullable NewerExpression of(Expression expression) {
        Expression argument = NewerField.ACOSH.parse(expression, Expression.parser());
        if (argument != null) return new NewerExpression(NewerField.ACOSH, List.of(argument));
        for (NewerField operator : List.of(NewerField.MAX, NewerField.MIN)) {
            SumExpression list = operator.parse(expression, SumExpression.parser());
            if (list != null) return new NewerExpression(operator, list.getSumList());
        }
        return null;
    }

    public void addTo(Expression.Builder expression) {
        operator.set(
                expression,
                operator == NewerField.ACOSH
                        ? operands.getFirst().toByteString()
                        : SumExpression.newBuilder().addAllSum(operands).build().toByteString());
    }
}
