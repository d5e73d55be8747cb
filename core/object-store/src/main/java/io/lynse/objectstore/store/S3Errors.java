package io.lynse.objectstore.store;

import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.objectstore.store.ObjectStoreSettings.S3Bucket;

import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;

import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Translates the failures of the AWS SDK into messages that state the fix. A message quotes the
 * server's error code but not its text, which can repeat parts of the request's credentials.
 */
final class S3Errors {

    private record Diagnosis(StoreFailure failure, String text) {}

    private S3Errors() {}

    static ObjectStoreException explain(
            S3Bucket settings, String action, String location, RuntimeException failed) {
        Diagnosis diagnosis;
        if (failed instanceof AwsServiceException response) {
            if (code(response).equals("NoSuchKey")) {
                return ObjectStoreException.missing(location, failed);
            }
            diagnosis = ofResponse(settings, response);
        } else {
            diagnosis = ofClientFailure(settings, failed);
        }
        return new ObjectStoreException(
                diagnosis.failure(),
                "Cannot " + action + " " + location + ": " + diagnosis.text(),
                failed);
    }

    private static Diagnosis ofResponse(S3Bucket settings, AwsServiceException response) {
        String code = code(response);
        int status = response.statusCode();
        String detail = " (HTTP " + (status + " " + code).strip() + "). ";
        if (code.startsWith("KMS.") && status < 500 && !code.contains("Throttling")) {
            return misconfigured(
                    "the bucket's KMS key cannot be used"
                            + detail
                            + "Check that the key exists and is enabled, and allow"
                            + " kms:GenerateDataKey and kms:Decrypt on it.");
        }
        return switch (code) {
            case "NoSuchBucket" ->
                    misconfigured(
                            "the bucket does not exist"
                                    + detail
                                    + "Create it, or correct storage.s3_bucket.");
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
                    misconfigured(
                            "the server rejected the credentials"
                                    + detail
                                    + "Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and"
                                    + " AWS_SESSION_TOKEN, or the node's IAM role.");
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" ->
                    misconfigured(
                            "the bucket is not in region "
                                    + settings.region()
                                    + detail
                                    + "Set storage.s3_region to "
                                    + bucketRegion(response).orElse("the bucket's region")
                                    + ".");
            case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded" ->
                    unavailable(
                            "the bucket is full"
                                    + detail
                                    + "Raise its quota, or delete backups or data.");
            case "RequestTimeTooSkewed" ->
                    misconfigured(
                            "this node's clock differs from the server's"
                                    + detail
                                    + "Synchronize the clock.");
            case "KMS.ThrottlingException" ->
                    unavailable(
                            "KMS limits the request rate"
                                    + detail
                                    + "Turn on S3 Bucket Keys, or raise the quota.");
            case "RequestTimeout", "BadDigest", "IncompleteBody", "NoSuchUpload" ->
                    unavailable("the transfer failed" + detail + "Check the network and retry.");
            default -> ofStatus(settings, status, detail);
        };
    }

    private static Diagnosis ofStatus(S3Bucket settings, int status, String detail) {
        if (status == 401 || status == 403) {
            return misconfigured(
                    "access is denied"
                            + detail
                            + "Check the credentials, and allow s3:ListBucket, s3:GetObject,"
                            + " s3:PutObject, s3:DeleteObject and s3:AbortMultipartUpload. With a"
                            + " customer-managed KMS key, also allow kms:GenerateDataKey and"
                            + " kms:Decrypt.");
        }
        if (status == 407) {
            return misconfigured(
                    "the proxy requires valid credentials"
                            + detail
                            + "Check HTTPS_PROXY and HTTP_PROXY.");
        }
        if (status >= 500 || status == 408 || status == 409 || status == 429) {
            return unavailable(
                    server(settings)
                            + " is failing or overloaded"
                            + detail
                            + "Check the server's health and free space.");
        }
        return misconfigured(
                server(settings)
                        + " rejected the request"
                        + detail
                        + "Check storage.s3_endpoint, storage.s3_region and"
                        + " storage.s3_force_path_style.");
    }

    private static Diagnosis ofClientFailure(S3Bucket settings, RuntimeException failed) {
        Throwable root = failed;
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof S3Credentials.UnavailableException) {
                return misconfigured(String.valueOf(cause.getMessage()));
            }
            if (cause instanceof SSLHandshakeException
                    || cause instanceof SSLPeerUnverifiedException) {
                return unavailable(
                        "the TLS handshake with %s failed: %s. Check storage.s3_endpoint."
                                        .formatted(server(settings), cause.getMessage())
                                + " For a private CA, set storage.s3_ca_bundle or AWS_CA_BUNDLE to"
                                + " its PEM file.");
            }
            root = cause;
        }
        boolean bucketInHostName = settings.endpoint() != null && !settings.forcePathStyle();
        String fix =
                root instanceof UnknownHostException && bucketInHostName
                        ? "Most S3-compatible servers need storage.s3_force_path_style: true."
                        : "Check storage.s3_endpoint, the network, and that the server is running.";
        return unavailable(
                "no valid response from " + server(settings) + " (" + root + "). " + fix);
    }

    private static String server(S3Bucket settings) {
        return Objects.toString(settings.endpoint(), "AWS S3 in " + settings.region());
    }

    private static String code(AwsServiceException response) {
        return Optional.ofNullable(response.awsErrorDetails())
                .map(AwsErrorDetails::errorCode)
                .orElse("");
    }

    private static Optional<String> bucketRegion(AwsServiceException response) {
        return Optional.ofNullable(response.awsErrorDetails())
                .map(AwsErrorDetails::sdkHttpResponse)
                .flatMap(http -> http.firstMatchingHeader("x-amz-bucket-region"));
    }

    private static Diagnosis misconfigured(String text) {
        return new Diagnosis(StoreFailure.MISCONFIGURED, text);
    }

    private static Diagnosis unavailable(String text) {
        return new Diagnosis(StoreFailure.UNAVAILABLE, text);
    }
}
