package io.lynse.coordinator.shardclient;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.UpdateCollection;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class EncodedEntryTest {

    private static final IndexParameters PARAMETERS =
            IndexParameters.newBuilder().setM(8).setEfSearch(40).build();

    /**
     * This includes re-creating a lost collection, whose index would otherwise be built with the
     * defaults.
     */
    @Test
    void sendsIndexParametersWithIndexMode() throws InvalidProtocolBufferException {
        CollectionImage image = image("HNSW-L2", "{\"m\":8,\"ef_search\":40}");
        var set = UpdateCollection.parseFrom(bytes(OutgoingEntry.setIndex(image))).getIndex();
        assertThat(set.getMode()).isEqualTo("HNSW-L2");
        assertThat(set.getParameters()).isEqualTo(PARAMETERS);
        var created = CreateCollection.parseFrom(bytes(OutgoingEntry.create(image)));
        assertThat(created.getIndexMode()).isEqualTo("HNSW-L2");
        assertThat(created.getIndexParameters()).isEqualTo(PARAMETERS);
    }

    @Test
    void emptyIndexParametersEncodeAsDefaults() throws InvalidProtocolBufferException {
        for (String none : new String[] {"", CollectionImage.NO_PARAMETERS}) {
            assertThat(
                            UpdateCollection.parseFrom(
                                            bytes(OutgoingEntry.setIndex(image("HNSW-L2", none))))
                                    .getIndex()
                                    .getParameters())
                    .isEqualTo(IndexParameters.getDefaultInstance());
        }
    }

    private static ByteBuffer bytes(OutgoingEntry entry) {
        ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(entry.message().size()));
        entry.message().writeTo(out);
        return out.flip();
    }

    private static CollectionImage image(String mode, String parameters) {
        return new CollectionImage(
                new CollectionId(1),
                new CollectionName("db", "c"),
                2,
                ElementType.FLOAT32,
                null,
                IndexMode.parse(mode).orElseThrow(),
                parameters,
                BucketTable.striped(List.of(new ShardGroupId("sg0")), 4),
                0);
    }
}
