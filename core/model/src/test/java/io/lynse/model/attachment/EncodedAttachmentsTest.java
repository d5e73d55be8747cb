package io.lynse.model.attachment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;

import org.junit.jupiter.api.Test;

import java.util.HexFormat;

class EncodedAttachmentsTest {

    private static final SparseVector SPARSE =
            SparseVector.of(new long[] {SparseVector.INDEX_MAX, 3}, new float[] {2, 1});
    private static final Vectors VECTORS = Vectors.of(new float[] {1, 0.1f}, new float[] {-2, 0});
    private static final EncodedAttachments ALL =
            EncodedAttachments.NONE
                    .withNamed("b", VECTORS, 0, ElementType.FLOAT16)
                    .withSparse(SPARSE)
                    .withNamed("a", VECTORS, 1, ElementType.FLOAT32);

    @Test
    void theStoredFormIsSortedByName() {
        assertThat(hex(ALL))
                .isEqualTo(
                        "00000010000000"
                                + "03000000ffffffff"
                                + "0000803f00000040"
                                + "01010008000000"
                                + "61"
                                + "000000c000000000"
                                + "02010004000000"
                                + "62"
                                + "003c662e");
    }

    @Test
    void eachAttachmentIsReadFromAnyOffset() {
        var padded = new byte[ALL.length() + 9];
        System.arraycopy(ALL.array(), ALL.offset(), padded, 5, ALL.length());
        var read = EncodedAttachments.trusted(padded, 5, ALL.length());

        assertThat(read.sparse()).isEqualTo(SPARSE);
        assertThat(read.named("a")).isEqualTo(Vectors.of(new float[] {-2, 0}));
        assertThat(read.decode().named()).containsOnlyKeys("a", "b");
        assertThat(read.decode().named().get("b")).containsExactly(1, 0.099975586f);
        assertThat(read.named("ab")).isNull();
        assertThat(read.named("c")).isNull();
        assertThat(read.named("")).isNull();
        assertThat(hex(read.withSparse(SparseVector.EMPTY).withSparse(SPARSE))).isEqualTo(hex(ALL));
    }

    @Test
    void anEmptySparseVectorLeavesNoBytes() {
        assertThat(
                        EncodedAttachments.NONE
                                .withSparse(SPARSE)
                                .withSparse(SparseVector.EMPTY)
                                .isEmpty())
                .isTrue();
    }

    @Test
    void aTruncatedEntryIsReported() {
        var truncated = EncodedAttachments.trusted(ALL.array(), 0, ALL.length() - 1);

        assertThatIllegalStateException().isThrownBy(truncated::decode);
    }

    private static String hex(EncodedAttachments encoded) {
        return HexFormat.of()
                .formatHex(encoded.array(), encoded.offset(), encoded.offset() + encoded.length());
    }
}
