// The grammar of the `where` filter: a condition on the fields of a row. See docs/guides/filters.md.
// The grammar has no left recursion and needs at most two tokens of lookahead, so a long filter is parsed in one pass.
grammar Where;

options { caseInsensitive = true; }

filter : condition EOF ;

condition : conjunction (OR conjunction)* ;

conjunction : negation (AND negation)* ;

negation : NOT negation | predicate ;

predicate : operand test? ;

test
    : ('=' | '!=' | '<>' | '<' | '<=' | '>' | '>=') operand    # compared
    | IS NOT? NULL                                             # absent
    | CONTAINS operand                                         # holding
    | NOT? IN '(' (option (',' option)*)? ')'                  # listed
    | NOT? BETWEEN operand AND operand                         # between
    | NOT? LIKE TEXT                                           # like
    | NOT? REGEXP TEXT                                         # regexp
    ;

operand : product (('+' | '-') product)* ;

product : factor (('*' | '/') factor)* ;

factor
    : '-' factor                                                        # negative
    | '(' condition ')'                                                 # grouped
    | literal                                                           # constant
    | CASE (WHEN condition THEN operand)+ (ELSE operand)? END           # choice
    | CAST '(' operand AS NAME ')'                                      # cast
    | NAME '(' (operand (',' operand)*)? ')'                            # call
    | (NAME | QUOTED) ('.' key)*                                        # field
    ;

// A keyword is unambiguous after a dot.
key
    : NAME | QUOTED | AND | AS | BETWEEN | CASE | CAST | CONTAINS | ELSE | END | FALSE | IN | IS | LIKE | NOT | NULL
    | OR | REGEXP | THEN | TRUE | WHEN
    ;

option : '-'? literal ;

literal : NUMBER | TEXT | TRUE | FALSE | NULL ;

AND : 'and' ;
AS : 'as' ;
BETWEEN : 'between' ;
CASE : 'case' ;
CAST : 'cast' ;
CONTAINS : 'contains' ;
ELSE : 'else' ;
END : 'end' ;
FALSE : 'false' ;
IN : 'in' ;
IS : 'is' ;
LIKE : 'like' ;
NOT : 'not' ;
NULL : 'null' ;
OR : 'or' ;
REGEXP : 'regexp' ;
THEN : 'then' ;
TRUE : 'true' ;
WHEN : 'when' ;

NUMBER : ([0-9]+ ('.' [0-9]*)? | '.' [0-9]+) ('e' [+-]? [0-9]+)? ;
TEXT : '\'' (~'\'' | '\'\'')* '\'' ;
QUOTED : '"' (~'"' | '""')* '"' ;
NAME options { caseInsensitive = false; } : [\p{L}_] [\p{L}\p{N}_]* ;
SPACE : [ \t\r\n]+ -> skip ;
