package io.lynse.objectstore.store;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Resolves credentials, and names the reason if that fails. The SDK's default chain reports only
 * one long text with the failures of all its sources. If a role is configured, its source is
 * therefore asked again for its own exception.
 */
record S3Credentials(AwsCredentialsProvider chain) implements AwsCredentialsProvider {

    private static final int REASON_CHARS_MAX = 400;

    /** A failure that {@link S3Errors} can distinguish from a network error of S3. */
    static final class UnavailableException extends RuntimeException {
        UnavailableException(String reasonAndFix) {
            // The chain's exception is omitted, because it quotes the servers without redaction.
            super(reasonAndFix);
        }
    }

    @Override
    public AwsCredentials resolveCredentials() {
        try {
            return chain.resolveCredentials();
        } catch (RuntimeException failed) {
            return resolveRole();
        }
    }

    private static AwsCredentials resolveRole() {
        if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
                || isSet(SdkSystemSetting.AWS_ROLE_ARN)) {
            try (var provider = WebIdentityTokenFileCredentialsProvider.create()) {
                return provider.resolveCredentials();
            } catch (RuntimeException failed) {
                throw unavailable(
                        "cannot assume the IAM role %s with the web identity token: %s. Check the role's trust policy, the token file, and the connection to STS."
                                .formatted(
                                        SdkSystemSetting.AWS_ROLE_ARN
                                                .getStringValue()
                                                .orElse("(AWS_ROLE_ARN is unset)"),
                                        reason(failed)));
            }
        }
        if (isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI)) {
            try (var provider = ContainerCredentialsProvider.builder().build()) {
                return provider.resolveCredentials();
            } catch (RuntimeException failed) {
                throw unavailable(
                        "cannot get the credentials of the container's IAM role: "
                                + reason(failed)
                                + ". Check the role's trust policy, and the connection to the"
                                + " credentials agent.");
            }
        }
        throw unavailable(
                "no AWS credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
                        + " give the node an IAM role.");
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
    }

    private static SdkClientException unavailable(String reasonAndFix) {
        return SdkClientException.create(
                "cannot sign the request", new UnavailableException(reasonAndFix));
    }

    /** Removes long runs of token characters, because a server may repeat the token. */
    private static String reason(Throwable failed) {
        Throwable cause = failed;
        while (!(cause instanceof AwsServiceException) && cause.getCause() != null)
            cause = cause.getCause();
        String text =
                cause instanceof AwsServiceException response && response.awsErrorDetails() != null
                        ? "%s (HTTP %d %s)"
                                .formatted(
                                        response.awsErrorDetails().errorMessage(),
                                        response.statusCode(),
                                        response.awsErrorDetails().errorCode())
                        : cause.getClass().getSimpleName() + ": " + cause.getMessage();
        String redacted = text.replaceAll("[\\w+=-]{32,}[\\w.+=-]*", "...").replaceAll("\\s+", " ");
        return redacted.substring(0, Math.min(redacted.length(), REASON_CHARS_MAX));
    }
}
