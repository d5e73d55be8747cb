package io.lynse.qdrant.query;

import io.lynse.model.change.KeyPath;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.PathSyntax;
import io.lynse.model.formula.FieldType;
import io.lynse.model.formula.Formula;
import io.lynse.model.formula.Term;
import io.lynse.model.formula.Term.Decay;
import io.lynse.model.formula.Term.Unary;
import io.lynse.qdrant.filter.FilterTranslator;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.DecayParamsExpression;
import io.qdrant.client.grpc.Points.DivExpression;
import io.qdrant.client.grpc.Points.Expression;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a Qdrant formula into the engine's. An instance is used once. */
final class FormulaTranslator {
    private static final String FIELD = "query.formula";
    private static final String DEFAULTS_FIELD = "query.defaults";
    private static final Pattern SCORE = Pattern.compile("\\$score(?:\\[([0-9]{1,9})])?");

    private final Schema schema;
    private final Formula.Size size = new Formula.Size();
    private final Map<Integer, Double> scoreDefaults = new HashMap<>();
    private final Map<KeyPath, @Nullable Object> payloadDefaults = new HashMap<>();

    private FormulaTranslator(Schema schema) {
        this.schema = schema;
    }

    static Formula translate(Points.Formula formula, Schema schema) {
        QueryLimits.require("formula defaults", formula.getDefaultsCount(), Formula.TERMS_MAX);
        var translator = new FormulaTranslator(schema);
        formula.getDefaultsMap().forEach(translator::addDefault);
        return new Formula(translator.term(formula.getExpression(), 1));
    }

    private void addDefault(String variable, Value value) {
        Object json = JsonValues.toJava(value);
        if (!variable.startsWith("$")) {
            payloadDefaults.put(PayloadPath.parse(DEFAULTS_FIELD, variable), json);
        } else if (json instanceof Number number) {
            scoreDefaults.put(scoreIndex(DEFAULTS_FIELD, variable), number.doubleValue());
        } else {
            throw QdrantErrors.validation(DEFAULTS_FIELD, "Score default must be a number");
        }
    }

    private static int scoreIndex(String field, String variable) {
        Matcher score = SCORE.matcher(variable);
        if (!score.matches()) {
            throw QdrantErrors.wrongInput(
                    field
                            + ": a variable that starts with $ must be $score or $score[index], but"
                            + " is '"
                            + Formula.abridged(variable)
                            + "'");
        }
        return score.group(1) == null ? 0 : Integer.parseInt(score.group(1));
    }

    private Term term(Expression expression, int depth) {
        size.addTerm(depth);
        int below = depth + 1;
        Term term =
                switch (expression.getVariantCase()) {
                    case CONSTANT -> new Term.Constant(expression.getConstant());
                    case VARIABLE -> variable(expression.getVariable());
                    case CONDITION -> condition(expression.getCondition());
                    case GEO_DISTANCE -> distance(expression.getGeoDistance());
                    case DATETIME -> Term.Constant.ofDatetime(expression.getDatetime());
                    case DATETIME_KEY ->
                            field(expression.getDatetimeKey(), new FieldType.Datetime());
                    case MULT -> new Term.Product(terms(expression.getMult().getMultList(), below));
                    case SUM -> new Term.Sum(terms(expression.getSum().getSumList(), below));
                    case DIV -> quotient(expression.getDiv(), below);
                    case POW ->
                            new Term.Power(
                                    term(expression.getPow().getBase(), below),
                                    term(expression.getPow().getExponent(), below));
                    case NEG -> new Unary(Unary.Function.NEG, term(expression.getNeg(), below));
                    case ABS -> new Unary(Unary.Function.ABS, term(expression.getAbs(), below));
                    case SQRT -> new Unary(Unary.Function.SQRT, term(expression.getSqrt(), below));
                    case EXP -> new Unary(Unary.Function.EXP, term(expression.getExp(), below));
                    case LOG10 ->
                            new Unary(Unary.Function.LOG10, term(expression.getLog10(), below));
                    case LN -> new Unary(Unary.Function.LN, term(expression.getLn(), below));
                    case LIN_DECAY -> decay(Decay.Shape.LIN, expression.getLinDecay(), below);
                    case EXP_DECAY -> decay(Decay.Shape.EXP, expression.getExpDecay(), below);
                    case GAUSS_DECAY -> decay(Decay.Shape.GAUSS, expression.getGaussDecay(), below);
                    case ACOSH ->
                            new Unary(Unary.Function.ACOSH, term(expression.getAcosh(), below));
                    case MAX ->
                            new Term.Extremum(
                                    Term.Extremum.Kind.MAX,
                                    terms(expression.getMax().getMaxList(), below));
                    case MIN ->
                            new Term.Extremum(
                                    Term.Extremum.Kind.MIN,
                                    terms(expression.getMin().getMinList(), below));
                    case VARIANT_NOT_SET -> throw missing("an expression");
                };
        size.addText(term);
        return term;
    }

    private List<Term> terms(List<Expression> expressions, int depth) {
        return expressions.stream().map(expression -> term(expression, depth)).toList();
    }

    private Term variable(String name) {
        if (!name.startsWith("$")) return field(name, new FieldType.Numeric());
        int index = scoreIndex(FIELD, name);
        return new Term.Score(index, scoreDefaults.getOrDefault(index, 0.0));
    }

    private Term condition(Common.Condition condition) {
        if (condition.getConditionOneOfCase()
                == Common.Condition.ConditionOneOfCase.CONDITIONONEOF_NOT_SET)
            throw missing("a condition");
        Condition where =
                FilterTranslator.translate(
                        Common.Filter.newBuilder().addMust(condition).build(), schema);
        return where == null ? new Term.Constant(1) : new Term.Matches(where);
    }

    private Term distance(Points.GeoDistance distance) {
        if (!distance.hasOrigin()) throw missing("the origin of a geo_distance");
        Common.GeoPoint origin = distance.getOrigin();
        return field(
                distance.getTo(), new FieldType.DistanceFrom(origin.getLat(), origin.getLon()));
    }

    /** As in Qdrant, a default of another type is an error only for a point that needs it. */
    private Term field(String key, FieldType type) {
        KeyPath path = PayloadPath.parse(FIELD, key);
        return new Term.Field(
                path, type, type.convert(payloadDefaults.get(path)), isIndexed(path, type));
    }

    /** Qdrant reads an indexed key from its index, which omits the values of other types. */
    private boolean isIndexed(KeyPath path, FieldType type) {
        List<PayloadSchemaType> indexes =
                switch (type) {
                    case FieldType.Numeric _ ->
                            List.of(PayloadSchemaType.Integer, PayloadSchemaType.Float);
                    case FieldType.Datetime _ -> List.of(PayloadSchemaType.Datetime);
                    case FieldType.DistanceFrom _ -> List.of(PayloadSchemaType.Geo);
                };
        String key = PathSyntax.format(path.segments());
        return indexes.stream().anyMatch(index -> PayloadPath.index(schema, key, index) != null);
    }

    private Term quotient(DivExpression division, int depth) {
        return new Term.Quotient(
                term(division.getLeft(), depth),
                term(division.getRight(), depth),
                division.hasByZeroDefault() ? Double.valueOf(division.getByZeroDefault()) : null);
    }

    private Term decay(Decay.Shape shape, DecayParamsExpression decay, int depth) {
        return new Decay(
                shape,
                term(decay.getX(), depth),
                decay.hasTarget() ? term(decay.getTarget(), depth) : new Term.Constant(0),
                decay.hasScale() ? decay.getScale() : Decay.DEFAULT_SCALE,
                decay.hasMidpoint() ? decay.getMidpoint() : Decay.DEFAULT_MIDPOINT);
    }

    private static RuntimeException missing(String part) {
        return QdrantErrors.wrongInput(FIELD + ": " + part + " is missing");
    }
}
