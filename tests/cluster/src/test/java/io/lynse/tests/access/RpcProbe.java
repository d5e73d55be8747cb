package io.lynse.tests.access;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Empty;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Lists the RPCs of a local gRPC port, and calls them with an empty message. */
final class RpcProbe implements AutoCloseable {

    private final ManagedChannel channel;

    RpcProbe(int port) {
        channel =
                Grpc.newChannelBuilderForAddress(
                                "127.0.0.1", port, InsecureChannelCredentials.create())
                        .build();
    }

    /** Returns the full name of every method that the server's reflection service reports. */
    List<String> methods(String key) throws IOException, InterruptedException, StatusException {
        var methods = new ArrayList<String>();
        var list = ServerReflectionRequest.newBuilder().setListServices("").build();
        for (var listed : reflect(key, list).getListServicesResponse().getServiceList()) {
            String name = listed.getName();
            var find = ServerReflectionRequest.newBuilder().setFileContainingSymbol(name).build();
            var file =
                    FileDescriptorProto.parseFrom(
                            reflect(key, find)
                                    .getFileDescriptorResponse()
                                    .getFileDescriptorProto(0));
            for (var service : file.getServiceList()) {
                if (!name.endsWith("." + service.getName())) continue;
                service.getMethodList().forEach(each -> methods.add(name + "/" + each.getName()));
            }
        }
        return methods;
    }

    private ServerReflectionResponse reflect(String key, ServerReflectionRequest request)
            throws InterruptedException, StatusException {
        var call =
                ClientCalls.blockingBidiStreamingCall(
                        withKey(key, Map.of()),
                        ServerReflectionGrpc.getServerReflectionInfoMethod(),
                        options());
        var _ = call.write(request);
        call.halfClose();
        return call.read();
    }

    /** Returns the status of a call, or OK as soon as a response arrives. */
    Status status(String method, Credential credential) throws InterruptedException {
        var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var descriptor =
                MethodDescriptor.newBuilder(empty, empty)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(method)
                        .build();
        var call =
                ClientCalls.blockingBidiStreamingCall(
                        withKey(credential.secret(), credential.headers()), descriptor, options());
        try {
            if (call.write(Empty.getDefaultInstance())) call.halfClose();
            var _ = call.hasNext();
            return Status.OK;
        } catch (StatusException failed) {
            return failed.getStatus();
        } finally {
            call.cancel("the probe has its result", null);
        }
    }

    private static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private Channel withKey(String key, Map<String, String> others) {
        var headers = new Metadata();
        others.forEach((other, value) ->
                headers.put(Metadata.Key.of(other, Metadata.ASCII_STRING_MARSHALLER), value));
        var name = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
        if (!key.isEmpty()) headers.put(name, "Bearer " + key);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
