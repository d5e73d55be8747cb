package io.lynse.model.row;

/** The encoding of a vector's elements, which is always little-endian. */
public enum ElementType {
    FLOAT32(4, "float32"),
    FLOAT16(2, "float16");

    private final int bytes;
    private final String text;

    ElementType(int bytes, String text) {
        this.bytes = bytes;
        this.text = text;
    }

    /** Returns the size of one element in bytes. */
    public int bytes() {
        return bytes;
    }

    /** Returns the name used in the public API. */
    public String text() {
        return text;
    }
}
