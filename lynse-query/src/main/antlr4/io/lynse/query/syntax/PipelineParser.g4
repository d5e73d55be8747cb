// The grammar of a log query. See docs/reference/query-language.md.
// The grammar has no left recursion and needs at most two tokens of lookahead, so a long query is parsed in one pass.
parser grammar PipelineParser;

options { tokenVocab = PipelineLexer; }

query : (FROM values | INDEX COMPARISON values)? (SEARCH? search)? (PIPE command)* EOF ;

command
    : SEARCH search                                             # searchCommand
    | WHERE expression                                          # whereCommand
    | EVAL assignment (COMMA assignment)*                       # evalCommand
    | STATS aggregates groups?                                  # statsCommand
    | TIMECHART span (ALIGN_OPTION STRING)? aggregates groups?  # timechartCommand
    | BIN field span alias?                                     # binCommand
    | (TOP | RARE) INTEGER? field groups?                       # topCommand
    | SORT sortKey (COMMA sortKey)*                             # sortCommand
    | (HEAD | TAIL) INTEGER?                                    # limitCommand
    | DEDUP fields                                              # dedupCommand
    | TABLE fields                                              # tableCommand
    | FIELDS (PLUS | MINUS)? fields                             # fieldsCommand
    | RENAME field alias (COMMA field alias)*                   # renameCommand
    | FILLNULL VALUE_OPTION value fields                        # fillnullCommand
    | REX (FIELD_OPTION field)? STRING                          # rexCommand
    | PARSE NAME OPEN field CLOSE alias?                        # parseCommand
    ;

search : alternatives (AND? alternatives)* ;

alternatives : term (OR term)* ;

term
    : name=(WORD | STRING | AND | OR | NOT) COMPARISON value    # fieldTerm
    | name=(WORD | STRING) IN_OPEN values CLOSE                 # listTerm
    | NOT term                                                  # negatedTerm
    | OPEN search CLOSE                                         # groupedTerm
    | TERM_OPEN value CLOSE                                     # tokenTerm
    | value                                                     # textTerm
    ;

// A word can contain commas, so one word can hold several elements of the list.
values : value (COMMA value)* ;

value : WORD | STRING ;

aggregates : aggregate (COMMA? aggregate)* ;

aggregate : call alias? ;

call : NAME (OPEN (field | EVAL_OPEN expression CLOSE)? CLOSE)? ;

groups : BY fields ;

alias : AS field ;

span : SPAN_OPTION (NAME | INTEGER) ;

sortKey : (PLUS | MINUS)? field ;

fields : field (COMMA field | plainField)* ;

field : plainField | AS | BY ;

// The form with parentheses is the default name of an aggregate, as in `sort -avg(bytes)`.
plainField : NAME (OPEN NAME CLOSE)? | QUOTED_NAME | STRING ;

assignment : (variable | STRING) EQUALS expression ;

expression : conjunction (OR conjunction)* ;

conjunction : negation (AND negation)* ;

negation : NOT negation | sum test? ;

test
    : (EQUALS | COMPARISON) sum                                 # comparisonTest
    | NOT? LIKE sum                                             # likeTest
    | NOT? IN OPEN sum (COMMA sum)* CLOSE                       # listTest
    | IS NOT? NULL                                              # nullTest
    ;

sum : product (operators+=(PLUS | MINUS) product)* ;

product : factor (operators+=MULTIPLICATIVE factor)* ;

factor
    : MINUS factor                                              # negativeFactor
    | OPEN expression CLOSE                                     # groupedFactor
    | (NUMBER | STRING | TRUE | FALSE | NULL)                   # literalFactor
    | NAME OPEN (expression (COMMA expression)*)? CLOSE         # callFactor
    | variable                                                  # fieldFactor
    ;

variable : NAME | QUOTED_NAME | IN | IS | LIKE ;
