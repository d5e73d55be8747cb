// The grammar of searches and expressions. Each command reads its other arguments itself, from the class Arguments.
// The grammar has no left recursion and needs at most two tokens of lookahead, so a long query is parsed in one pass.
parser grammar PipelineParser;

options { tokenVocab = PipelineLexer; }

origin : (FROM values | INDEX COMPARISON values)? (SEARCH? search)? end ;

wholeSearch : search end ;

end : PIPE | EOF ;

search : alternatives (AND? alternatives)* ;

alternatives : term (OR term)* ;

term
    : name=(WORD | STRING | AND | OR | NOT) COMPARISON value    # fieldTerm
    | name=(WORD | STRING) IN_OPEN value (COMMA? value)* COMMA? CLOSE # listTerm
    | name=(WORD | STRING) (IN_OPEN SUBSEARCH CLOSE | IN_SUBSEARCH SUBSEARCH) # listSubsearchTerm
    | SUBSEARCH                                                 # subsearchTerm
    | NOT term                                                  # negatedTerm
    | OPEN search CLOSE                                         # groupedTerm
    | TERM_OPEN value CLOSE                                     # tokenTerm
    | value                                                     # textTerm
    ;

// A word can contain commas, so one word can hold several elements of the list.
values : value (COMMA value)* ;

value : WORD | STRING ;

assignment : (variable | STRING) EQUALS expression ;

expression : exclusion (COALESCE exclusion)* ;

exclusion : disjunction (XOR disjunction)* ;

disjunction : conjunction (OR conjunction)* ;

conjunction : negation (AND negation)* ;

negation : NOT negation | concatenation test? ;

test
    : (EQUALS | COMPARISON) concatenation                       # comparisonTest
    | REGEX_MATCH concatenation                                 # regexTest
    | NOT? LIKE concatenation                                   # likeTest
    | NOT? BETWEEN concatenation AND concatenation              # betweenTest
    | NOT? IN OPEN concatenation (COMMA concatenation)* COMMA? CLOSE # listTest
    | IS NOT? NULL                                              # nullTest
    ;

concatenation : sum (DOT sum)* ;

sum : product (operators+=(PLUS | MINUS) product)* ;

product : factor (operators+=MULTIPLICATIVE factor)* ;

factor
    : MINUS factor                                              # negativeFactor
    | OPEN expression CLOSE                                     # groupedFactor
    | (NUMBER | STRING | (TRUE | FALSE | NULL) (OPEN CLOSE)?)   # literalFactor
    | FORMAT_STRING                                             # formatFactor
    | (NAME | IN | LIKE) OPEN (expression (COMMA expression)*)? CLOSE # callFactor
    | variable (OPTIONAL_MEMBER NAME)* QUESTION?                # fieldFactor
    ;

variable : NAME | QUOTED_NAME | IN | IS | LIKE | XOR | BETWEEN ;
