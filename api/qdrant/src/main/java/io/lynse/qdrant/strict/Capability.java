package io.lynse.qdrant.strict;

import io.qdrant.client.grpc.Collections.IntegerIndexParams;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Match;
import io.qdrant.client.grpc.Common.RepeatedIntegers;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** A kind of test that a payload index serves in Qdrant. */
enum Capability {
    BOOL("bool"),
    DATETIME_RANGE("datetime"),
    FLOAT_RANGE("float"),
    GEO("geo"),
    INTEGER_MATCH("integer"),
    INTEGER_RANGE("integer"),
    KEYWORD("keyword"),
    KEYWORD_PREFIX("keyword (with prefix: true)"),
    TEXT("text"),
    TEXT_PHRASE("text (with phrase_matching: true)"),
    UUID("uuid");

    private static final Pattern UUID_TEXT =
            Pattern.compile(
                    "\\p{XDigit}{32}|(?:urn:uuid:|\\{)?\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}}?");

    private final String indexType;

    Capability(String indexType) {
        this.indexType = indexType;
    }

    String indexType() {
        return indexType;
    }

    static Set<Capability> of(PayloadSchemaInfo index) {
        PayloadIndexParams params = index.getParams();
        return switch (index.getDataType()) {
            case Keyword ->
                    params.getKeywordIndexParams().hasPrefix()
                            ? Set.of(KEYWORD, KEYWORD_PREFIX)
                            : Set.of(KEYWORD);
            case Text ->
                    params.getTextIndexParams().getPhraseMatching()
                            ? Set.of(TEXT, TEXT_PHRASE)
                            : Set.of(TEXT);
            case Integer -> {
                IntegerIndexParams integer = params.getIntegerIndexParams();
                if (integer.hasLookup() && !integer.getLookup()) yield Set.of(INTEGER_RANGE);
                if (integer.hasRange() && !integer.getRange()) yield Set.of(INTEGER_MATCH);
                yield Set.of(INTEGER_MATCH, INTEGER_RANGE);
            }
            case Float -> Set.of(FLOAT_RANGE);
            case Geo -> Set.of(GEO);
            case Bool -> Set.of(BOOL);
            case Datetime -> Set.of(DATETIME_RANGE);
            case Uuid -> Set.of(UUID);
            case UnknownType, UNRECOGNIZED -> Set.of();
        };
    }

    /** Returns the capabilities of which a condition needs one. It needs no index if none. */
    static Set<Capability> serving(Condition condition) {
        FieldCondition field = condition.getField();
        if (condition.hasIsEmpty()
                || condition.hasIsNull()
                || field.hasValuesCount()
                || field.hasIsEmpty()
                || field.hasIsNull()) return EnumSet.allOf(Capability.class);
        Set<Capability> serving = EnumSet.noneOf(Capability.class);
        serving.addAll(serving(field.getMatch()));
        if (field.hasRange()) serving.addAll(Set.of(FLOAT_RANGE, INTEGER_RANGE));
        if (field.hasDatetimeRange()) serving.add(DATETIME_RANGE);
        if (field.hasGeoBoundingBox() || field.hasGeoRadius() || field.hasGeoPolygon())
            serving.add(GEO);
        return serving;
    }

    private static Set<Capability> serving(Match match) {
        return switch (match.getMatchValueCase()) {
            case KEYWORD -> forStrings(List.of(match.getKeyword()));
            case KEYWORDS -> forStrings(match.getKeywords().getStringsList());
            case EXCEPT_KEYWORDS -> forStrings(match.getExceptKeywords().getStringsList());
            case INTEGER -> Set.of(INTEGER_MATCH);
            case INTEGERS -> forIntegers(match.getIntegers());
            case EXCEPT_INTEGERS -> forIntegers(match.getExceptIntegers());
            case BOOLEAN -> Set.of(BOOL);
            case TEXT, TEXT_ANY -> Set.of(TEXT);
            case PHRASE -> Set.of(TEXT_PHRASE);
            case PREFIX, SUBSTRING -> Set.of(KEYWORD_PREFIX);
            case MATCHVALUE_NOT_SET -> Set.of();
        };
    }

    /** An empty list has no type. */
    private static Set<Capability> forStrings(List<String> values) {
        if (values.isEmpty()) return Set.of();
        return values.stream().allMatch(UUID_TEXT.asMatchPredicate())
                ? Set.of(KEYWORD, UUID)
                : Set.of(KEYWORD);
    }

    private static Set<Capability> forIntegers(RepeatedIntegers values) {
        return values.getIntegersCount() == 0 ? Set.of() : Set.of(INTEGER_MATCH);
    }
}
