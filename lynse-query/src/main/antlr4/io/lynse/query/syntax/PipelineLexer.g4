// The tokens of a log query. See docs/reference/query-language.md.
// The same characters have different meanings in different commands: `a-b` is a word in a search, a field name after `sort`,
// and a subtraction after `eval`. The name of each command therefore selects a mode.
// Every mode ends with a rule for any character, so the parser reports all errors, in the order of the text.
lexer grammar PipelineLexer;

options { caseInsensitive = true; }

// These words are keywords only at the start of a query. QueryParser assigns the types.
tokens { FROM, INDEX }

// The default mode reads a search.
PIPE : '|' -> mode(COMMAND) ;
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

mode COMMAND;
SEARCH : 'search' -> mode(DEFAULT_MODE) ;
WHERE : 'where' -> mode(EXPRESSION) ;
EVAL : 'eval' -> mode(EXPRESSION) ;
STATS : 'stats' -> mode(ARGUMENTS) ;
TIMECHART : 'timechart' -> mode(ARGUMENTS) ;
BIN : 'bin' -> mode(ARGUMENTS) ;
TOP : 'top' -> mode(ARGUMENTS) ;
RARE : 'rare' -> mode(ARGUMENTS) ;
SORT : 'sort' -> mode(ARGUMENTS) ;
HEAD : 'head' -> mode(ARGUMENTS) ;
TAIL : 'tail' -> mode(ARGUMENTS) ;
DEDUP : 'dedup' -> mode(ARGUMENTS) ;
TABLE : 'table' -> mode(ARGUMENTS) ;
FIELDS : 'fields' -> mode(ARGUMENTS) ;
RENAME : 'rename' -> mode(ARGUMENTS) ;
FILLNULL : 'fillnull' -> mode(ARGUMENTS) ;
REX : 'rex' -> mode(ARGUMENTS) ;
PARSE : 'parse' -> mode(ARGUMENTS) ;
UNKNOWN_COMMAND : [a-z0-9_]+ -> mode(ARGUMENTS) ;
COMMAND_SPACE : SPACE -> skip ;
COMMAND_UNEXPECTED : . -> type(UNEXPECTED) ;

mode ARGUMENTS;
AS : 'as' ;
BY : 'by' ;
SPAN_OPTION : 'span' BLANK* '=' ;
ALIGN_OPTION : 'aligntime' BLANK* '=' ;
FIELD_OPTION : 'field' BLANK* '=' ;
VALUE_OPTION : 'value' BLANK* '=' -> pushMode(OPTION_VALUE) ;
EVAL_OPEN : 'eval' BLANK* '(' -> pushMode(EXPRESSION) ;
PLUS : '+' ;
MINUS : '-' ;
INTEGER : [0-9]+ ;
NAME options { caseInsensitive = false; } : [\p{L}\p{N}_@] [\p{L}\p{M}\p{N}_@.:/\-]* ;
QUOTED_NAME : '\'' (~'\'' | '\'\'')+ '\'' ;
ARGUMENT_STRING : STRING -> type(STRING) ;
ARGUMENT_PIPE : '|' -> type(PIPE), mode(COMMAND) ;
ARGUMENT_OPEN : '(' -> type(OPEN) ;
ARGUMENT_CLOSE : ')' -> type(CLOSE) ;
ARGUMENT_COMMA : ',' -> type(COMMA) ;
ARGUMENT_SPACE : SPACE -> skip ;
ARGUMENT_UNEXPECTED : . -> type(UNEXPECTED) ;

mode OPTION_VALUE;
OPTION_STRING : STRING -> type(STRING), popMode ;
OPTION_WORD : ~[ \t\r\n|"]+ -> type(WORD), popMode ;
OPTION_SPACE : SPACE -> skip ;
OPTION_UNEXPECTED : . -> type(UNEXPECTED) ;

// Parentheses push and pop the mode, so the one that closes `eval(` returns to the arguments of `stats`.
mode EXPRESSION;
EXPRESSION_AND : 'and' -> type(AND) ;
EXPRESSION_OR : 'or' -> type(OR) ;
EXPRESSION_NOT : 'not' -> type(NOT) ;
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
NUMBER : ([0-9]+ ('.' [0-9]*)? | '.' [0-9]+) ('e' [+-]? [0-9]+)? ;
EXPRESSION_NAME options { caseInsensitive = false; } : [\p{L}_@] [\p{L}\p{M}\p{N}_@.]* -> type(NAME) ;
EXPRESSION_QUOTED_NAME : QUOTED_NAME -> type(QUOTED_NAME) ;
EXPRESSION_STRING : STRING -> type(STRING) ;
EXPRESSION_PIPE : '|' -> type(PIPE), mode(COMMAND) ;
EXPRESSION_OPEN : '(' -> type(OPEN), pushMode(EXPRESSION) ;
EXPRESSION_CLOSE : ')' {if (!_modeStack.isEmpty()) popMode();} -> type(CLOSE) ;
EXPRESSION_COMMA : ',' -> type(COMMA) ;
EXPRESSION_SPACE : SPACE -> skip ;
EXPRESSION_UNEXPECTED : . -> type(UNEXPECTED) ;
