package io.lynse.tests.overload;

import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The kinds of expensive request, with the relative frequency of each. */
enum Kind {
    RECIPE(2, QueryRequests::recipe),
    PIPE(14, QueryRequests::pipe),
    LOGQL(5, QueryRequests::logQl),
    VECTORS(4, QueryRequests::vectors),
    QDRANT_REST(3, QueryRequests::qdrantRest),
    QDRANT_GRPC(2, QueryRequests::qdrantGrpc),
    LINES(1, IngestRequests::lines),
    ITEMS(1, IngestRequests::items),
    HEC(1, IngestRequests::hec),
    BULK(1, IngestRequests::bulk),
    LOKI_JSON(1, IngestRequests::lokiJson),
    LOKI_PROTOBUF(1, IngestRequests::lokiProtobuf),
    OTLP_JSON(1, IngestRequests::otlpJson),
    OTLP_PROTOBUF(1, IngestRequests::otlpProtobuf),
    OTLP_GRPC(1, IngestRequests::otlpGrpc),
    SYSLOG(1, IngestRequests::syslog);

    final int weight;

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
    final Function<RandomGenerator, Request> generator;

    Kind(int weight, Function<RandomGenerator, Request> generator) {
        this.weight = weight;
        this.generator = generator;
    }
}
