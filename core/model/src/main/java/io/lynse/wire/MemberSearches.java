package io.lynse.wire;

import io.lynse.model.request.Deadline;
import io.lynse.wire.v1.CorpusStatistics;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.SparseFrequencies;

/**
 * The search calls of a member in the same process. Each method blocks, and behaves like its gRPC
 * call, but passes the messages by reference.
 */
public interface MemberSearches {

    SearchReply search(SearchRequest request, Deadline deadline);

    SearchReply searchVectorField(SearchVectorFieldRequest request, Deadline deadline);

    SearchReply searchSparse(SearchSparseRequest request, Deadline deadline);

    SparseFrequencies sparseStatistics(SearchSparseRequest request, Deadline deadline);

    SearchReply searchText(SearchTextRequest request, Deadline deadline);

    CorpusStatistics textStatistics(SearchTextRequest request, Deadline deadline);
}
