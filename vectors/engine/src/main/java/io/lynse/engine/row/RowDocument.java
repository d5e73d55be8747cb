package io.lynse.engine.row;

import io.lynse.model.attachment.EncodedAttachments;

import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.BytesRef;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Builds the Lucene document for a row. One instance is reused for many rows, because Lucene copies
 * the values, and allocating new field objects would cost more than indexing them. Not thread-safe.
 *
 * <p>A document has these fields: the {@link RowKey} as a term and a doc value, the row's fields
 * (LDBF1) as a binary doc value, the order stamp and {@link RowHash} as numeric doc values, and the
 * vector. Rows that have or had a tombstone also have {@link #DELETED}, and rows with a sparse or
 * named vector have {@link #ATTACHMENTS}. The content of a multivector is in the {@link
 * #multivectorColumn} of its field.
 */
public final class RowDocument {

    public static final String ID = "id";
    public static final String FIELDS = "fields";
    public static final String CLOCK = "clock";
    public static final String PLACE = "place";
    public static final String HASH = "hash";
    public static final String VECTOR = "vector";

    /**
     * The tombstone flag: 1 if the row has a tombstone, and 0 or absent otherwise. It is a doc
     * value, because Lucene can update those without reindexing. Changing a tombstone rewrites one
     * sparse column but not the vectors, and the row stays readable.
     */
    public static final String DELETED = "deleted";

    /**
     * The row's {@link EncodedAttachments} as a binary doc value, without the contents of
     * multivectors. Absent if the row has none.
     */
    public static final String ATTACHMENTS = "attachments";

    /**
     * A numeric doc value of 1 on rows {@linkplain EncodedAttachments#lacksMain without a main
     * vector}. It repeats the marker in {@link #ATTACHMENTS}, so that opening a segment need not
     * read those.
     */
    public static final String NO_VECTOR = "no_vector";

    private static final FieldType ID_TYPE = new FieldType();

    static {
        ID_TYPE.setIndexOptions(IndexOptions.DOCS);
        ID_TYPE.setDocValuesType(DocValuesType.BINARY);
        ID_TYPE.setOmitNorms(true);
        ID_TYPE.setTokenized(false);
        ID_TYPE.freeze();
    }

    private final float[] vector;
    private final BytesRef intKey = new BytesRef(RowKey.INT_BYTES);
    private final BytesRef fieldBytes = new BytesRef();
    private final Field id = new Field(ID, intKey, ID_TYPE);
    private final Field fields = new BinaryDocValuesField(FIELDS, fieldBytes);
    private final Field clock = new NumericDocValuesField(CLOCK, 0L);
    private final Field place = new NumericDocValuesField(PLACE, 0L);
    private final Field hash = new NumericDocValuesField(HASH, 0L);
    private final KnnFloatVectorField vectorField;
    private final Document live = new Document();
    private final Document deleted = new Document();

    /**
     * @param dimension the collection's dimension, at least 1
     */
    public RowDocument(int dimension) {
        vector = new float[dimension];
        // Lucene requires a similarity function, but Lynse never uses the field's function.
        vectorField = new KnnFloatVectorField(VECTOR, vector, VectorSimilarityFunction.EUCLIDEAN);
        for (IndexableField field :
                new IndexableField[] {id, fields, clock, place, hash, vectorField}) {
            live.add(field);
            deleted.add(field);
        }
        deleted.add(new NumericDocValuesField(DELETED, 1L));
    }

    /**
     * Returns the array that the caller must fill with the row's vector before calling {@link #of}.
     */
    public float[] vector() {
        return vector;
    }

    /** Returns the key for an integer id. It is valid until the next call. */
    public BytesRef key(long intId) {
        RowKey.set(intKey, intId);
        return intKey;
    }

    /**
     * Returns the document for a row whose vector has been copied into {@link #vector}. It is valid
     * until the next call.
     *
     * @param key the result of {@link #key}, or the key of a string id
     * @param encoded the row's fields as an LDBF1 object
     */
    public Document of(
            BytesRef key, byte[] encoded, long stampClock, int stampPlace, boolean tombstoned) {
        fieldBytes.bytes = encoded;
        fieldBytes.length = encoded.length;
        id.setBytesValue(key);
        fields.setBytesValue(fieldBytes);
        clock.setLongValue(stampClock);
        place.setLongValue(stampPlace);
        hash.setLongValue(RowHash.of(key, vector, fieldBytes));
        vectorField.setVectorValue(vector);
        return tombstoned ? deleted : live;
    }

    /** Returns the document for a row that may have attachments. See the other overload. */
    public Document of(
            BytesRef key,
            byte[] encoded,
            EncodedAttachments attachments,
            long stampClock,
            int stampPlace,
            boolean tombstoned) {
        Document plain = of(key, encoded, stampClock, stampPlace, tombstoned);
        if (attachments.isEmpty()) return plain;
        hash.setLongValue(RowHash.withAttachments(hash.numericValue().longValue(), attachments));
        var document = new Document();
        plain.forEach(document::add);
        EncodedAttachments small = attachments.withoutContents();
        document.add(
                new BinaryDocValuesField(
                        ATTACHMENTS, new BytesRef(small.array(), small.offset(), small.length())));
        for (String field : attachments.multivectorFields()) {
            ByteBuffer content = Objects.requireNonNull(attachments.content(field));
            document.add(
                    new BinaryDocValuesField(
                            multivectorColumn(field),
                            new BytesRef(
                                    content.array(), content.position(), content.remaining())));
        }
        if (attachments.lacksMain()) document.add(new NumericDocValuesField(NO_VECTOR, 1L));
        return document;
    }

    /** Returns the name of the binary doc value that has the multivectors of a field. */
    public static String multivectorColumn(String field) {
        return "multivector." + field;
    }

    public static Term term(BytesRef key) {
        return new Term(ID, BytesRef.deepCopyOf(key));
    }
}
