package io.lynse.text;

/** The character between the integer part and the fraction of a number. */
public enum DecimalMark {
    POINT,
    COMMA;

    /** Returns a number without its digit grouping and with a decimal point. */
    public String normalize(String number) {
        char mark = this == POINT ? '.' : ',';
        var plain = new StringBuilder(number.length());
        for (int i = 0; i < number.length(); i++) {
            char c = number.charAt(i);
            if (c == mark) {
                plain.append('.');
            } else if (c == '−') {
                plain.append('-');
            } else if (c != '.' && c != ',' && NumberForm.GROUP_SEPARATORS.indexOf(c) < 0) {
                plain.append(c);
            }
        }
        return plain.toString();
    }
}
