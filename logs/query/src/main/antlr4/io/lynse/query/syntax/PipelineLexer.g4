// The tokens of the searches and expressions in a log query. See docs/reference/query-language.md.
// The same characters have different meanings: `a-b` is a word in a search, and a subtraction in an expression.
// Every mode ends with a rule for any character, so the parser reports all errors, in the order of the text.
lexer grammar PipelineLexer;

options { caseInsensitive = true; }

// KeywordLexer assigns the first five types. The others belong to the mode EXPRESSION.
tokens { FROM, INDEX, SEARCH, SUBSEARCH, IN_SUBSEARCH, NAME, QUOTED_NAME, PLUS, MINUS }

@members {
private static final java.util.regex.Pattern OPERAND = java.util.regex.Pattern.compile(
        "(?i)\\s*[\"'(]|[a-z]\\w*\\(|\\s+(?!(?:and|or|not|in|is|like)\\b)[\\p{L}_@]");

/** Returns whether the dot that was just read joins text, as in a."b", and is no part of a name or a number. */
private boolean dotIsOperator() {
    return OPERAND.matcher(_input.getText(Interval.of(_input.index(), _input.index() + 63))).lookingAt();
}
}

// The default mode reads a search.
PIPE : '|' ;
OPEN : '(' ;
CLOSE : ')' ;
COMMA : ',' ;
AND : 'and' ;
OR : 'or' ;
NOT : 'not' ;
IN_OPEN : 'in' BLANK* '(' ;
TERM_OPEN : 'term(' -> mode(SEARCH_VALUE) ;
COMPARISON : ('=' | '==' | '!=' | '<' | '<=' | '>' | '>=') -> mode(SEARCH_VALUE) ;
STRING : '"' (~["\\] | '\\' .)* '"' ;
WORD : WORD_PART (',' WORD_PART)* ;
SPACE : BLANK+ -> skip ;
UNEXPECTED : . ;

fragment BLANK : [ \t\r\n] ;
fragment WORD_PART : (~[ \t\r\n|(),"=<>!] | '!' {_input.LA(1) != '='}?)+ ;

// A value can contain operators and commas, as in `uri=/find?q=a,b`.
mode SEARCH_VALUE;
VALUE_STRING : STRING -> type(STRING), mode(DEFAULT_MODE) ;
VALUE_WORD : ~[ \t\r\n|()"=<>] ~[ \t\r\n|()"]* -> type(WORD), mode(DEFAULT_MODE) ;
VALUE_SPACE : SPACE -> skip ;
VALUE_UNEXPECTED : . -> type(UNEXPECTED) ;

mode EXPRESSION;
EXPRESSION_AND : 'and' -> type(AND) ;
EXPRESSION_OR : 'or' -> type(OR) ;
EXPRESSION_NOT : 'not' -> type(NOT) ;
XOR : 'xor' ;
BETWEEN : 'between' ;
IN : 'in' ;
IS : 'is' ;
LIKE : 'like' ;
NULL : 'null' ;
TRUE : 'true' ;
FALSE : 'false' ;
EQUALS : '=' ;
EXPRESSION_COMPARISON : ('==' | '!=' | '<' | '<=' | '>' | '>=') -> type(COMPARISON) ;
EXPRESSION_PLUS : '+' -> type(PLUS) ;
EXPRESSION_MINUS : '-' -> type(MINUS) ;
MULTIPLICATIVE : [*/%] ;
REGEX_MATCH : '=~' | '!~' ;
COALESCE : '??' ;
OPTIONAL_MEMBER : '?.' ;
QUESTION : '?' ;
DOT : '.' ;
FORMAT_STRING : 'f' STRING ;
NUMBER : ([0-9]+ ('.' {!dotIsOperator()}? [0-9]*)? | '.' [0-9]+) ('e' [+-]? [0-9]+)? ;
EXPRESSION_NAME options { caseInsensitive = false; }
    : [\p{L}_@] ([\p{L}\p{M}\p{N}_@] | '.' {!dotIsOperator()}? | ARRAY_STEP)* -> type(NAME)
    ;
fragment ARRAY_STEP : '{' ('-'? [0-9]+)? '}' | '[' ('-'? [0-9]+ | '*') ']' ;
EXPRESSION_QUOTED_NAME : '\'' (~'\'' | '\'\'')+ '\'' -> type(QUOTED_NAME) ;
EXPRESSION_STRING : STRING -> type(STRING) ;
EXPRESSION_PIPE : '|' -> type(PIPE) ;
EXPRESSION_OPEN : '(' -> type(OPEN) ;
EXPRESSION_CLOSE : ')' -> type(CLOSE) ;
EXPRESSION_COMMA : ',' -> type(COMMA) ;
EXPRESSION_SPACE : SPACE -> skip ;
EXPRESSION_UNEXPECTED : . -> type(UNEXPECTED) ;
