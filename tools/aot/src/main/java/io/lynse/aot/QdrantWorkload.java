package io.lynse.aot;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.lynse.model.cluster.GrpcPort;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Sends typical requests to the Qdrant-compatible API. Both protocols share their messages and
 * handlers, so one gRPC call is enough.
 */
final class QdrantWorkload {

    private static final String NAME = "points";
    private static final String PATH = "/collections/" + NAME;

    private final TrainingClient client;

    /** Creates a workload for a REST port, from which {@link GrpcPort} derives the gRPC port. */
    QdrantWorkload(int port, @Nullable String apiKey, BooleanSupplier isAlive) {
        client = new TrainingClient(port, apiKey, isAlive);
    }

    void run() throws IOException, InterruptedException {
        send("PUT", "", "{'vectors':{'size':2,'distance':'Cosine'}}");
        send("PUT", "/index?wait=true", "{'field_name':'tag','field_schema':'keyword'}");
        send(
                "PUT",
                "/points?wait=true",
                "{'points':[{'id':1,'vector':[1,2],'payload':{'tag':'a','size':1}}]}");
        send("POST", "/points/query", "{'query':[2,1],'with_payload':true}");
        send(
                "POST",
                "/points/query",
                "{'query':[2,1],'filter':{'must':[{'key':'tag','match':{'value':'a'}}]}}");
        send("POST", "/points/scroll", "{}");
        queryOverGrpc();
        send("POST", "/points/delete?wait=true", "{'points':[1]}");
        client.get(PATH);
    }

    private void send(String method, String path, String json)
            throws IOException, InterruptedException {
        client.send(
                method, PATH + path, TrainingClient.JSON, UTF_8.encode(json.replace('\'', '"')));
    }

    /** A {@code StringValue} has the encoding of a query that only names its collection. */
    private void queryOverGrpc() throws IOException {
        var method =
                MethodDescriptor.newBuilder(
                                ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                                ProtoUtils.marshaller(Empty.getDefaultInstance()))
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName("qdrant.Points/Query")
                        .build();
        var headers = new Metadata();
        String key = client.apiKey();
        if (key != null)
            headers.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), key);
        ManagedChannel channel =
                ManagedChannelBuilder.forAddress("127.0.0.1", GrpcPort.of(client.port()))
                        .usePlaintext()
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(TrainingClient.TIMEOUT),
                    StringValue.of(NAME));
        } catch (StatusRuntimeException failed) {
            throw new IOException("the gRPC query failed: " + failed.getMessage(), failed);
        } finally {
            channel.shutdownNow();
        }
    }
}
