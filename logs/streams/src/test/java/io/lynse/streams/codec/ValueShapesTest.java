package io.lynse.streams.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.ByteWords;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueShapesTest {
    @ParameterizedTest
    @ValueSource(ints = {ValueShapes.DECIMAL, ValueShapes.HEX})
    void aWordHasTheShapeOfItsBytes(int radix) {
        for (int value = 0; value < 256; value++) {
            byte each = (byte) value;
            byte[] bytes = {each, '9', each, (byte) 0xFF, each, 'f', 0, each};
            long shape = ValueShapes.shapeOfWord(ByteWords.get(bytes, 0), radix);
            ValueShapes.replaceDigits(bytes, bytes.length, radix);
            assertThat(shape).isEqualTo(ByteWords.get(bytes, 0));
        }
    }
}
