package io.lynse.query.command;

import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;

import java.util.ArrayList;
import java.util.List;

/** The command {@code strcat}, which compiles to {@link Eval}. */
final class Strcat {
    private Strcat() {}

    static List<Stage> parse(Arguments arguments) {
        arguments.options("allrequired");
        var parts = new ArrayList<Expr>();
        while (!arguments.atEnd())
            parts.add(
                    arguments.atSymbol('"')
                            ? new Expr.Literal(arguments.string().text())
                            : new Expr.Field(arguments.field()));
        if (parts.size() < 2 || !(parts.removeLast() instanceof Expr.Field(String target)))
            throw arguments.invalid(
                    "strcat needs its parts, and then the field to set",
                    "Example: strcat host \":\" port address");
        boolean needsAll = arguments.option("allrequired", false);
        if (!needsAll) parts.replaceAll(part -> coalesce(part, new Expr.Literal("")));
        Expr joined = new Expr.Call(ScalarFunction.CONCAT, List.copyOf(parts));
        return List.of(
                Eval.of(target, needsAll ? coalesce(joined, new Expr.Field(target)) : joined));
    }

    private static Expr coalesce(Expr value, Expr otherwise) {
        return new Expr.Call(ScalarFunction.COALESCE, List.of(value, otherwise));
    }
}
