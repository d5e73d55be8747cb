package io.lynse.objectstore.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.objectstore.store.ResumingDownload.DownloadBody;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

class ResumingDownloadTest {

    private static final byte[] OBJECT = {1, 2, 3, 4, 5, 6};

    @Test
    void continuesAfterATruncatedResponse() throws IOException {
        assertThat(downloadTruncatedAfter(2).readAllBytes()).containsExactly(2, 3, 4, 5, 6);
    }

    @Test
    void repeatedTruncationIsAnErrorInsteadOfTheEnd() {
        ObjectStoreContract.assertFails(
                () -> downloadTruncatedAfter(1).readAllBytes(),
                StoreFailure.UNAVAILABLE,
                "s3://b/k");
    }

    private static InputStream downloadTruncatedAfter(int bytes) {
        return new ResumingDownload(
                "s3://b/k",
                1,
                from ->
                        new DownloadBody(
                                new ByteArrayInputStream(OBJECT, (int) from, bytes),
                                OBJECT.length - from));
    }
}
