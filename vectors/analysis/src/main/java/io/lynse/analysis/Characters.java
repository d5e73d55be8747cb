package io.lynse.analysis;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UCharacterCategory;

import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;

import java.util.Locale;

/**
 * Character properties and mappings. They come from ICU, so they do not depend on the version of
 * the JDK. ASCII text never loads ICU.
 */
final class Characters {
    static final int ASCII_END = 0x80;

    private static final int FOLDED_CHARS_MAX = 4;

    private Characters() {}

    static boolean isAscii(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) >= ASCII_END) return false;
        }
        return true;
    }

    static boolean isLetter(int character) {
        return character < ASCII_END
                ? Character.isLetter(character)
                : UCharacter.isUAlphabetic(character);
    }

    static boolean isLetterOrNumber(int character) {
        if (character < ASCII_END) return Character.isLetterOrDigit(character);
        return UCharacter.isUAlphabetic(character)
                || UCharacter.isDigit(character)
                || UCharacter.getType(character) == UCharacterCategory.OTHER_NUMBER;
    }

    static boolean isWhitespace(int character) {
        return character < ASCII_END
                ? character == ' ' || (character >= '\t' && character <= '\r')
                : UCharacter.isUWhiteSpace(character);
    }

    static String lowercase(String word) {
        return isAscii(word)
                ? word.toLowerCase(Locale.ROOT)
                : UCharacter.toLowerCase(Locale.ROOT, word);
    }

    static String foldToAscii(String word) {
        if (isAscii(word)) return word;
        var result = new StringBuilder(word.length());
        char[] characters = word.toCharArray();
        var folded = new char[FOLDED_CHARS_MAX];
        for (int at = 0; at < characters.length; at++)
            result.append(folded, 0, ASCIIFoldingFilter.foldToASCII(characters, at, folded, 0, 1));
        return result.toString();
    }
}
