package io.lynse.qdrant.rest;

import com.google.protobuf.Message;

import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Disabled;
import io.qdrant.client.grpc.Collections.DisabledStemmer;
import io.qdrant.client.grpc.Collections.KeywordIndexParams;
import io.qdrant.client.grpc.Collections.KeywordPrefixParams;
import io.qdrant.client.grpc.Collections.MaxOptimizationThreads;
import io.qdrant.client.grpc.Collections.QuantizationConfigDiff;
import io.qdrant.client.grpc.Collections.StemmingAlgorithm;
import io.qdrant.client.grpc.Collections.StopwordsSet;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Collections.TextScoringParams;
import io.qdrant.client.grpc.Collections.TokenizerType;
import io.qdrant.client.grpc.Collections.VectorsConfig;
import io.qdrant.client.grpc.Collections.VectorsConfigDiff;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.stream.Stream;

/** Reads the parts of collection and index configurations whose JSON is irregular. */
final class ConfigReader {
    private static final Logger log = LoggerFactory.getLogger(ConfigReader.class);
    private static final int LOGGED_KEYS_MAX = 10;

    private ConfigReader() {}

    /** Returns false, and reads nothing, if the message is regular. */
    static boolean read(Message.Builder target, JsonNode json) {
        switch (target) {
            case VectorsConfig.Builder config ->
                    RequestReader.read(
                            isSingleVector(json)
                                    ? config.getParamsBuilder()
                                    : config.getParamsMapBuilder(),
                            json);
            case CreateCollection.Builder _ when json.has("init_from") ->
                    throw QdrantErrors.unsupported(
                            "`init_from`; copy the points with the client's `migrate`");
            case VectorsConfigDiff.Builder diff ->
                    RequestReader.read(diff.getParamsMapBuilder(), json);
            case QuantizationConfigDiff.Builder diff when "Disabled".equals(json.value()) ->
                    diff.setDisabled(Disabled.getDefaultInstance());
            case MaxOptimizationThreads.Builder threads ->
                    RequestReader.set(threads, json.isString() ? "setting" : "value", json);
            case StrictModeConfig.Builder limits -> {
                RequestReader.members(limits, json);
                logUnknownLimits(json);
                if (json.has(TenantFilterSetting.KEY))
                    TenantFilterSetting.set(limits, json.get(TenantFilterSetting.KEY).bool());
            }
            case CreateFieldIndexCollection.Builder index -> index(index, json);
            case KeywordIndexParams.Builder keyword -> {
                RequestReader.members(keyword, json);
                if (json.has("prefix") && json.get("prefix").bool()) {
                    keyword.setPrefix(KeywordPrefixParams.getDefaultInstance());
                }
            }
            case TextIndexParams.Builder text -> {
                RequestReader.members(text.setTokenizer(TokenizerType.Word), json);
                if (json.has("scoring") && !Boolean.FALSE.equals(json.get("scoring").value()))
                    text.setScoring(TextScoringParams.getDefaultInstance());
            }
            case StopwordsSet.Builder stopwords when json.isString() ->
                    stopwords.addLanguages(json.string());
            case StemmingAlgorithm.Builder stemmer -> {
                JsonNode type = json.require("type");
                switch (type.string()) {
                    case "snowball" -> RequestReader.members(stemmer.getSnowballBuilder(), json);
                    case "none" -> stemmer.setDisabled(DisabledStemmer.getDefaultInstance());
                    default -> throw type.wrongType("`snowball` or `none`");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** REST accepts unknown keys, but an operator must learn that a limit is not enforced. */
    private static void logUnknownLimits(JsonNode json) {
        List<String> known = JsonMapping.of(StrictModeConfig.getDescriptor()).knownKeys();
        List<String> unknown =
                json.keys().stream()
                        .filter(key ->
                                json.has(key)
                                        && !known.contains(key)
                                        && !key.equals(TenantFilterSetting.KEY))
                        .limit(LOGGED_KEYS_MAX)
                        .map(JsonNode::abridged)
                        .toList();
        if (!unknown.isEmpty())
            log.atWarn()
                    .addKeyValue("settings", String.join(", ", unknown))
                    .log("ignored unknown Qdrant strict mode settings; they are not enforced");
    }

    /** A named vector can be called "size" or "distance", but its value is then an object. */
    private static boolean isSingleVector(JsonNode json) {
        return Stream.of("size", "distance")
                .anyMatch(key -> json.has(key) && !json.get(key).isObject());
    }

    private static void index(CreateFieldIndexCollection.Builder index, JsonNode json) {
        RequestReader.members(index, json);
        JsonNode schema = json.get("field_schema");
        if (!schema.isPresent()) return;
        JsonNode type = schema.isObject() ? schema.require("type") : schema;
        RequestReader.set(index, "field_type", type);
        if (schema.isObject()) {
            RequestReader.set(
                    index.getFieldIndexParamsBuilder(), type.string() + "_index_params", schema);
        }
    }
}
