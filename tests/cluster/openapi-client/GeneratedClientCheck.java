import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.CollectionsApi;
import org.openapitools.client.api.DatabasesApi;
import org.openapitools.client.api.LogIngestApi;
import org.openapitools.client.api.LogIngestApi.APIPostApiV1IngestRawRequest;
import org.openapitools.client.api.LogQueriesApi;
import org.openapitools.client.api.ReadsApi;
import org.openapitools.client.api.RetentionApi;
import org.openapitools.client.api.SearchApi;
import org.openapitools.client.api.StatusApi;
import org.openapitools.client.api.WritesApi;
import org.openapitools.client.model.LogResultData;
import org.openapitools.client.model.PostAddRequest;
import org.openapitools.client.model.PostApiV1QueryRequest;
import org.openapitools.client.model.PostClusterSetRetentionRequest;
import org.openapitools.client.model.PostCreateDatabaseRequest;
import org.openapitools.client.model.PostDeleteRequest;
import org.openapitools.client.model.PostHybridSearchRequest;
import org.openapitools.client.model.PostQueryRequest;
import org.openapitools.client.model.PostRequiredCollectionRequest;

import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Checks the client that OpenAPI Generator creates with the settings of docs/guides/spring.md.
 * Arguments: the URL and the key of an empty node.
 */
final class GeneratedClientCheck {

    private static final String DATABASE = "shop";
    private static final String COLLECTION = "items";

    private final ApiClient client = new ApiClient();

    private GeneratedClientCheck(String url, String key) {
        client.updateBaseUri(url);
        client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + key));
    }

    public static void main(String[] arguments) throws ApiException {
        var check = new GeneratedClientCheck(arguments[0], arguments[1]);
        check.addRows();
        check.searchWithoutAVector();
        check.deleteByFilter();
        check.readALargeSize();
        check.queryLogs();
    }

    private void addRows() throws ApiException {
        new DatabasesApi(client)
                .postCreateDatabase(new PostCreateDatabaseRequest().databaseName(DATABASE));
        new CollectionsApi(client)
                .postRequiredCollection(
                        new PostRequiredCollectionRequest()
                                .databaseName(DATABASE)
                                .collectionName(COLLECTION)
                                .dim(2L));
        var request =
                new PostAddRequest()
                        .databaseName(DATABASE)
                        .collectionName(COLLECTION)
                        .ids(List.of(7, "7", 8))
                        .vectors(Collections.nCopies(3, List.of(BigDecimal.ONE, BigDecimal.ZERO)))
                        .fields(
                                List.of(
                                        Map.of("name", "red chair", "year", 2019),
                                        Map.of("name", "oak table", "year", 2024),
                                        Map.of("name", "desk lamp", "year", 2018)));
        List<?> ids = new WritesApi(client).postAdd(request, null).getParams().getIds();
        expect("a string id and a numeric id differ", List.of(7, "7", 8), ids);
    }

    private void searchWithoutAVector() throws ApiException {
        var request =
                new PostHybridSearchRequest()
                        .databaseName(DATABASE)
                        .collectionName(COLLECTION)
                        .text("table");
        List<?> ids =
                new SearchApi(client).postHybridSearch(request).getParams().getItems().getIds();
        expect("a hybrid search by text alone", List.of("7"), ids);
    }

    private void deleteByFilter() throws ApiException {
        var request =
                new PostDeleteRequest()
                        .databaseName(DATABASE)
                        .collectionName(COLLECTION)
                        .where("year < 2020");
        Long deleted = new WritesApi(client).postDelete(request, null).getParams().getDeleted();
        expect("the count of a delete by filter", 2L, deleted);

        var query =
                new PostQueryRequest()
                        .databaseName(DATABASE)
                        .collectionName(COLLECTION)
                        .where("year > 0")
                        .includeDeleted(false)
                        .returnIdsOnly(true);
        List<?> ids = new ReadsApi(client).postQuery(query).getParams().getResult();
        expect("the remaining rows", List.of("7"), ids);
    }

    /** A size limit gives a large byte count that does not depend on the machine. */
    private void readALargeSize() throws ApiException {
        new RetentionApi(client)
                .postClusterSetRetention(
                        new PostClusterSetRetentionRequest()
                                .stream("audit").maxSize("5gb").confirm(true));
        var rule = new StatusApi(client).getApiV1ClusterRetention().getData().getRules().getFirst();
        expect("a size above 2 GiB", 5L << 30, rule.getMaxSizeBytes());
    }

    /** The client must select the right one of the two shapes of a result. */
    private void queryLogs() throws ApiException {
        var lines = APIPostApiV1IngestRawRequest.newBuilder().body("paid\nshipped\n").build();
        new LogIngestApi(client).postApiV1IngestRaw(lines);
        expect("log events", 2, query("from main").getLogResultDataAnyOf().getEvents().size());
        expect(
                "a log aggregate",
                List.of(List.of(2)),
                query("from main | stats count").getLogResultDataAnyOf1().getRows());
    }

    private LogResultData query(String text) throws ApiException {
        var request = new PostApiV1QueryRequest().q(text);
        return new LogQueriesApi(client).postApiV1Query(request).getData();
    }

    private static void expect(String subject, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(subject + ": expected " + expected + ", but got " + actual);
        }
        System.out.println("passed: " + subject + ": " + actual);
    }
}
