package io.lynse.streams.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.dynatrace.hash4j.hashing.Hashing;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Random;

class BytesDictionaryTest {
    @Test
    void idsEqualThoseOfAMapAlsoAfterClearing() {
        var random = new Random(Long.getLong("lynse.seed", 1));
        var dictionary = new BytesDictionary();
        for (int round = 0; round < 2; round++) {
            var ids = new HashMap<String, Integer>();
            for (int i = 0; i < 1500; i++) {
                // Zeros and 0xFF test the masks, and a short array tests the last bytes.
                var bytes = new byte[12];
                for (int at = 0; at < bytes.length; at++)
                    bytes[at] = (byte) (random.nextInt(6) == 0 ? 0xFF : 0);
                int length = random.nextInt(11);
                int offset = random.nextInt(bytes.length - length + 1);
                int tag = random.nextInt(4);
                String entry = tag + HexFormat.of().formatHex(bytes, offset, offset + length);
                ids.putIfAbsent(entry, ids.size());

                int id = dictionary.add(bytes, offset, length, tag);

                assertThat(id).isEqualTo(ids.get(entry));
            }
            long[] hashes = dictionary.hashes();
            ids.forEach((entry, id) ->
                    assertThat(hashes[id])
                            .isEqualTo(
                                    Hashing.xxh3_64()
                                            .hashBytesToLong(
                                                    HexFormat.of().parseHex(entry.substring(1)))));
            dictionary.clear();
        }
    }
}
