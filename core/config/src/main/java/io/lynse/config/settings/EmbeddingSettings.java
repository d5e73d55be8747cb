package io.lynse.config.settings;

import static io.lynse.config.settings.AlertSettings.isHttpUrl;
import static io.lynse.config.settings.AlertSettings.stripped;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.net.URI;
import java.time.Duration;

/** The endpoint that converts text to vectors. No message repeats the URL or the key. */
@SettingGroup(topic = "embeddings")
@ConfigurationProperties("lynse.embeddings")
public record EmbeddingSettings(
        @Env("LYNSE_EMBEDDINGS_URL")
                @Setting(
                        section = "embeddings",
                        label = "URL",
                        secret = true,
                        defaultText = "off",
                        help = "URL of an OpenAI-compatible `/v1/embeddings` endpoint.")
                @Nullable String url,
        @Env("LYNSE_EMBEDDINGS_MODEL")
                @Setting(
                        section = "embeddings",
                        label = "NAME",
                        help = "The model to request. Required with the URL.")
                @Nullable String model,
        @Env("LYNSE_EMBEDDINGS_API_KEY")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        label = "KEY",
                        secret = true,
                        help = "Bearer token for the endpoint.")
                @Nullable String apiKey,
        @Env("LYNSE_EMBEDDINGS_CA_BUNDLE")
                @Setting(
                        section = "embeddings",
                        label = "FILE",
                        defaultText = "`AWS_CA_BUNDLE`",
                        help = "PEM file with additional CA certificates for the endpoint.")
                @Nullable String caBundle,
        @Env("LYNSE_EMBEDDINGS_QUERY_PREFIX")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        help = "Text before each query, such as `query:`. A space follows it.")
                @Nullable String queryPrefix,
        @Env("LYNSE_EMBEDDINGS_DOCUMENT_PREFIX")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        help = "Text before each document, such as `passage:`. A space follows it.")
                @Nullable String documentPrefix,
        @Env("LYNSE_EMBEDDINGS_BATCH_SIZE")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        min = 1,
                        max = 256,
                        help = "Texts in one call to the endpoint.")
                @DefaultValue("32")
                int batchSize,
        @Env("LYNSE_EMBEDDINGS_MAX_CONCURRENT")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        min = 1,
                        max = 64,
                        help = "Calls to the endpoint that may run at once.")
                @DefaultValue("4")
                int maxConcurrent,
        @Env("LYNSE_EMBEDDINGS_TIMEOUT")
                @Setting(
                        needs = "--embeddings-url",
                        section = "embeddings",
                        min = 1,
                        help = "Time limit for one batch, including waiting and retries.")
                @DefaultValue("60s")
                Duration timeout) {

    public EmbeddingSettings {
        url = stripped(url);
        model = stripped(model);
        apiKey = stripped(apiKey);
        queryPrefix = stripped(queryPrefix);
        documentPrefix = stripped(documentPrefix);
        Definition.checkAll(
                EmbeddingSettings.class,
                url,
                model,
                apiKey,
                caBundle,
                queryPrefix,
                documentPrefix,
                batchSize,
                maxConcurrent,
                timeout);
        if ((url == null) != (model == null))
            throw new IllegalArgumentException(
                    "--embeddings-url and --embeddings-model must be set together");
        if (url != null && (!isHttpUrl(url) || URI.create(url).getUserInfo() != null))
            throw new IllegalArgumentException(
                    "--embeddings-url must be an http or https URL with a valid host name and no"
                            + " user name");
        if (apiKey != null && !apiKey.matches("[!-~]+"))
            throw new IllegalArgumentException(
                    "--embeddings-api-key must be printable ASCII without spaces");
    }

    /** Omits the values. */
    @Override
    public String toString() {
        return "EmbeddingSettings";
    }
}
