/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The grammar of contracts, as spec/contract.md describes it. What the rules do stands in build.c, and the
 * words about wrong syntax in syntax.c. After an error parsing goes on behind the next `;` or `}`. */

%code top {
#include "build.h"
#include "syntax.h"
}

%code {
/* The depth of the stack, which never grows: only types nest, and none of them as deep. */
#define YYMAXDEPTH 200
#define YYLLOC_DEFAULT(current, rhs, len)                                                          \
    ((current) = (len) > 0 ? (trc_place_t){YYRHSLOC(rhs, 1).source, YYRHSLOC(rhs, 1).begin,        \
                                           YYRHSLOC(rhs, len).end}                                 \
                           : (trc_place_t){YYRHSLOC(rhs, 0).source, YYRHSLOC(rhs, 0).end,          \
                                           YYRHSLOC(rhs, 0).end})

static int trc_yylex(TRC_YYSTYPE *value, trc_place_t *place, trc_parser_t *parser);
static void trc_yyerror(const trc_place_t *place, trc_parser_t *parser, const char *text);
}

%define api.pure full
%define api.prefix {trc_yy}
%define api.token.prefix {PARSE_}
%define api.location.type {trc_place_t}
%define api.value.type union
%define parse.error custom
%define parse.lac full
%locations
%param {trc_parser_t *parser}
%expect 0
%initial-action { (void)yynerrs; } /* Bison sets it and never reads it. */

%token NAME "a name" NUMBER "a number" STRING "a string"
%token CONTRACT "`contract`" IMPORT "`import`" ENUM "`enum`" MESSAGE "`message`" ERROR "`error`"
       SERVICE "`service`" RESERVED "`reserved`" ONEWAY "`oneway`" STREAM "`stream`" RAISES "`raises`"
       DEADLINE "`deadline`" IDEMPOTENT "`idempotent`" PERMIT "`permit`" REVISION "`revision`"
%token SEMICOLON "`;`" COLON "`:`" COMMA "`,`" DOT "`.`" EQUALS "`=`" MINUS "`-`" QUESTION "`?`"
       ARROW "`->`" PAREN_OPEN "`(`" PAREN_CLOSE "`)`" SQUARE_OPEN "`[`" SQUARE_CLOSE "`]`"
       BRACE_OPEN "`{`" BRACE_CLOSE "`}`"

%type <trc_name_t> name word
%type <trc_number_t> number limit revision
%type <trc_path_t> path
%type <trc_path_t *> input
%type <trc_type_t *> type
%type <trc_constant_t *> preset constant
%type <trc_method_t *> result clauses
%type <trc_raised_t *> raised
%type <trc_member_t *> values value fields field methods method numbers

%%

file: contract entries;

contract: "`contract`" name revision "`;`" { trc_build_contract(parser, @$, $name, $revision); };

revision: %empty { $$ = (trc_number_t){0}; }
        | "`revision`" number { $$ = $number; };

entries: %empty | entries entry;

entry: "`import`" "a string"[path] "`;`" { trc_build_import(parser, @path); }
     | "`enum`" name "`{`" values end
         { trc_build_declaration(parser, TRC_ENUM, @$, $name, $values); }
     | "`message`" name limit "`{`" fields end
         { trc_build_declaration(parser, TRC_MESSAGE, @$, $name, $fields)->limit = $limit; }
     | "`error`" number name limit "`{`" fields end
         {
             trc_declaration_t *built =
                 trc_build_declaration(parser, TRC_ERROR, @$, $name, $fields);
             built->number = $number;
             built->limit = $limit;
         }
     | "`service`" name "`{`" methods end
         { trc_build_declaration(parser, TRC_SERVICE, @$, $name, $methods); }
     | error "`;`"
     | error "`}`";

end: "`}`" | error "`}`";

/* ---- members ---- */

values: %empty { $$ = NULL; }
      | values value { $$ = trc_build_append($1, $value); }
      | values error "`;`" { $$ = $1; };

value: number word "`;`" { $$ = trc_build_member(parser, @$, $number, $word); }
     | "`reserved`" numbers "`;`" { $$ = $numbers; };

fields: %empty { $$ = NULL; }
      | fields field { $$ = trc_build_append($1, $field); }
      | fields error "`;`" { $$ = $1; };

field: number word "`:`" type preset "`;`"
         {
             $$ = trc_build_member(parser, @$, $number, $word);
             $$->type = $type;
             $$->preset = $preset;
         }
     | "`reserved`" numbers "`;`" { $$ = $numbers; };

methods: %empty { $$ = NULL; }
       | methods method { $$ = trc_build_append($1, $method); }
       | methods error "`;`" { $$ = $1; };

method: number word "`(`" input "`)`" result clauses "`;`"
          {
              $$ = trc_build_member(parser, @$, $number, $word);
              $$->method = trc_build_method($clauses, $result, $input);
          }
      | number "`oneway`" word "`(`" input "`)`" clauses "`;`"
          {
              $$ = trc_build_member(parser, @$, $number, $word);
              $$->method = trc_build_method($clauses, NULL, $input);
              $$->method->is_oneway = true;
          }
      | "`reserved`" numbers "`;`" { $$ = $numbers; };

numbers: number { $$ = trc_build_member(parser, @$, $number, (trc_name_t){0}); }
       | numbers "`,`" number
           { $$ = trc_build_append($1, trc_build_member(parser, @number, $number, (trc_name_t){0})); };

/* ---- methods ---- */

input: %empty { $$ = NULL; }
     | path { $$ = trc_build_path(parser, $path); };

result: %empty { $$ = trc_build_result(parser, NULL, false); }
      | "`->`" path { $$ = trc_build_result(parser, &$path, false); }
      | "`->`" "`stream`" path { $$ = trc_build_result(parser, &$path, true); };

clauses: %empty { $$ = trc_build_clauses(parser); }
       | clauses "`raises`" raised { $$ = trc_build_raises(parser, $1, @2, $raised); }
       | clauses "`deadline`" "a number" { $$ = trc_build_deadline(parser, $1, @2, @3); }
       | clauses "`idempotent`" { $$ = trc_build_idempotent(parser, $1, @2); }
       | clauses "`permit`" "a string" { $$ = trc_build_permit(parser, $1, @2, @3); };

raised: path { $$ = trc_build_raised(parser, NULL, $path); }
      | raised "`,`" path { $$ = trc_build_raised(parser, $1, $path); };

/* ---- types ---- */

type: path limit { $$ = trc_build_type(parser, @$, $path, $limit); }
    | type[inner] "`?`" { $$ = trc_build_optional(parser, @$, $inner); }
    | "`[`" type[inner] "`]`" limit { $$ = trc_build_list(parser, @$, $inner, $limit); }
    | "`{`" type[key] "`:`" type[inner] "`}`" limit
        { $$ = trc_build_map(parser, @$, $key, $inner, $limit); };

path: name { $$ = (trc_path_t){.name = $name}; }
    | name[scope] "`.`" name[target] { $$ = (trc_path_t){.scope = $scope, .name = $target}; };

limit: %empty { $$ = (trc_number_t){0}; }
     | "`(`" "a number" "`)`" { $$ = trc_build_size(parser, @2); };

preset: %empty { $$ = NULL; }
      | "`=`" constant { $$ = $constant; };

constant: "a number" { $$ = trc_build_constant(parser, TRC_CONSTANT_NUMBER, @$); }
        | "`-`" "a number" { $$ = trc_build_constant(parser, TRC_CONSTANT_NUMBER, @$); }
        | "a string" { $$ = trc_build_constant(parser, TRC_CONSTANT_STRING, @$); }
        | word { $$ = trc_build_constant(parser, TRC_CONSTANT_WORD, @$); };

/* ---- words ---- */

number: "a number" { $$ = trc_build_number(parser, @$); };

name: "a name" { $$ = trc_build_name(parser, @$); };

/* An item that has a number before it may have any name, even a keyword. */
word: name
    | "`contract`" { $$ = trc_build_name(parser, @$); }
    | "`revision`" { $$ = trc_build_name(parser, @$); }
    | "`import`" { $$ = trc_build_name(parser, @$); }
    | "`enum`" { $$ = trc_build_name(parser, @$); }
    | "`message`" { $$ = trc_build_name(parser, @$); }
    | "`error`" { $$ = trc_build_name(parser, @$); }
    | "`service`" { $$ = trc_build_name(parser, @$); }
    | "`reserved`" { $$ = trc_build_name(parser, @$); }
    | "`oneway`" { $$ = trc_build_name(parser, @$); }
    | "`stream`" { $$ = trc_build_name(parser, @$); }
    | "`raises`" { $$ = trc_build_name(parser, @$); }
    | "`deadline`" { $$ = trc_build_name(parser, @$); }
    | "`idempotent`" { $$ = trc_build_name(parser, @$); }
    | "`permit`" { $$ = trc_build_name(parser, @$); };

%%

static int trc_yylex(TRC_YYSTYPE *value, trc_place_t *place, trc_parser_t *parser)
{
#define PARSE_KIND(kind, text) [TRC_TOKEN_##kind] = PARSE_##kind,
    static const int kinds[TRC_TOKENS_LEN] = {
        [TRC_TOKEN_END] = PARSE_YYEOF,      [TRC_TOKEN_BAD] = PARSE_TRC_YYerror,
        [TRC_TOKEN_NAME] = PARSE_NAME,      [TRC_TOKEN_NUMBER] = PARSE_NUMBER,
        [TRC_TOKEN_STRING] = PARSE_STRING,
        TRC_KEYWORDS(PARSE_KIND) TRC_SIGNS(PARSE_KIND)};
#undef PARSE_KIND
    (void)value;
    return kinds[trc_parser_next(parser, place)];
}

/* Called when the parser's stack is at its bound: contracts don't nest that deep. */
static void trc_yyerror(const trc_place_t *place, trc_parser_t *parser, const char *text)
{
    (void)text;
    trc_report_error(&parser->session->report, *place, "this is nested too deeply");
}

static int yyreport_syntax_error(const yypcontext_t *context, trc_parser_t *parser)
{
    const char *names[TRC_EXPECTED_MAX];
    yysymbol_kind_t kinds[TRC_EXPECTED_MAX];
    int len = yypcontext_expected_tokens(context, kinds, TRC_EXPECTED_MAX);
    for (int i = 0; i < len; i++) {
        names[i] = yysymbol_name(kinds[i]);
    }
    trc_syntax_error(parser, *yypcontext_location(context), names, len > 0 ? (size_t)len : 0);
    return 0;
}

void trc_parse(trc_session_t *session, trc_contract_t *contract)
{
    trc_parser_t parser = {.session = session, .contract = contract};
    (void)trc_yyparse(&parser);
    trc_build_end(&parser);
}
