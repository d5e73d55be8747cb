package io.lynse.qdrant.rest;

import io.lynse.qdrant.model.JsonValues;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Points.DecayParamsExpression;
import io.qdrant.client.grpc.Points.Expression;
import io.qdrant.client.grpc.Points.Formula;

import java.util.List;
import java.util.stream.Stream;

/** Reads formulas, in which the type and the keys of a value determine the kind of expression. */
final class FormulaReader {
    private static final List<String> OPERATORS =
            Stream.concat(
                            JsonMapping.of(Expression.getDescriptor()).alternatives().stream(),
                            Stream.of("max", "min", "acosh"))
                    .filter(key -> !List.of("constant", "variable", "condition").contains(key))
                    .toList();

    private FormulaReader() {}

    /** Adds the defaults, which are beside the key {@code formula} in the object of the query. */
    static void readDefaults(Formula.Builder formula, JsonNode query) {
        if (query.has("defaults"))
            formula.putAllDefaults(JsonValues.toValues(query.get("defaults").object()));
    }

    static Expression expression(JsonNode json) {
        Expression.Builder out = Expression.newBuilder();
        if (json.value() instanceof Number) return out.setConstant(json.float32()).build();
        if (json.isString()) return out.setVariable(json.string()).build();
        if (!json.isObject()) throw json.wrongType("a number, a variable or an expression");
        List<String> operators = OPERATORS.stream().filter(json.object()::containsKey).toList();
        if (operators.isEmpty()) return out.setCondition(condition(json)).build();
        // An ignored key, such as a misplaced `scale`, would change the scores.
        String operator = operators.getFirst();
        json.allowOnly(List.of(operator));
        JsonNode operand = json.get(operator);
        switch (operator) {
            case "datetime" -> out.setDatetime(operand.string());
            case "datetime_key" -> out.setDatetimeKey(operand.string());
            case "geo_distance" -> {
                operand.allowOnly(List.of("origin", "to"));
                RequestReader.read(
                        out.getGeoDistanceBuilder().getOriginBuilder(), operand.require("origin"));
                out.getGeoDistanceBuilder().setTo(operand.require("to").string());
            }
            case "sum" -> out.getSumBuilder().addAllSum(expressions(operand));
            case "mult" -> out.getMultBuilder().addAllMult(expressions(operand));
            case "max" -> out.getMaxBuilder().addAllMax(expressions(operand));
            case "min" -> out.getMinBuilder().addAllMin(expressions(operand));
            case "acosh" -> out.setAcosh(expression(operand));
            case "div" -> {
                operand.allowOnly(List.of("left", "right", "by_zero_default"));
                out.getDivBuilder()
                        .setLeft(expression(operand.require("left")))
                        .setRight(expression(operand.require("right")));
                if (operand.has("by_zero_default"))
                    out.getDivBuilder().setByZeroDefault(operand.get("by_zero_default").float32());
            }
            case "pow" -> {
                operand.allowOnly(List.of("base", "exponent"));
                out.getPowBuilder()
                        .setBase(expression(operand.require("base")))
                        .setExponent(expression(operand.require("exponent")));
            }
            default ->
                    out.setField(
                            Expression.getDescriptor().findFieldByName(operator),
                            operator.endsWith("_decay") ? decay(operand) : expression(operand));
        }
        return out.build();
    }

    private static Common.Condition condition(JsonNode json) {
        Common.Condition.Builder condition = Common.Condition.newBuilder();
        RequestReader.read(condition, json);
        return condition.build();
    }

    private static List<Expression> expressions(JsonNode json) {
        return json.elements().stream().map(FormulaReader::expression).toList();
    }

    private static DecayParamsExpression decay(JsonNode json) {
        json.allowOnly(List.of("x", "target", "scale", "midpoint"));
        var decay = DecayParamsExpression.newBuilder().setX(expression(json.require("x")));
        if (json.has("target")) decay.setTarget(expression(json.get("target")));
        if (json.has("scale")) decay.setScale(json.get("scale").float32());
        if (json.has("midpoint")) decay.setMidpoint(json.get("midpoint").float32());
        return decay.build();
    }
}
