/*
 * CQL 3.4. What is known but not supported is parsed as far as its name, so that it can be refused
 * by name. Keywords that are not reserved may be used as identifiers.
 */
grammar Cql;

options { caseInsensitive = true; }

query : statement ';'* EOF ;

statement
    : selectStatement
    | explainStatement
    | insertStatement
    | updateStatement
    | deleteStatement
    | batchStatement
    | transactionStatement
    | useStatement
    | truncateStatement
    | createKeyspaceStatement
    | alterKeyspaceStatement
    | dropKeyspaceStatement
    | createTableStatement
    | alterTableStatement
    | dropTableStatement
    | createTypeStatement
    | alterTypeStatement
    | dropTypeStatement
    | createIndexStatement
    | dropIndexStatement
    | createViewStatement
    | alterViewStatement
    | dropViewStatement
    | dropUnsupportedStatement
    | annotateStatement
    | describeStatement
    | roleStatement
    | unsupportedStatement
    ;

// ---- SELECT

selectStatement
    : SELECT JSON? DISTINCT? selection FROM tableName
      (WHERE whereClause changesClause? | changesClause (WHERE whereClause)?)?
      (GROUP BY groupBy+=selector (',' groupBy+=selector)*)?
      (ORDER BY ordering (',' ordering)*)?
      (PER PARTITION LIMIT perPartitionLimit=limitValue)?
      (LIMIT limit=limitValue (ALLOW FILTERING)? selectOption? | ALLOW FILTERING)?
      (BYPASS CACHE)?
      usingTimeout?
    ;

// Cassandra has no such clause. The name is NOW.
changesClause : CHANGES AFTER (IDENTIFIER | term) ;

// The name is ann_options, as in DataStax's Cassandra, or cell_paging, which has no value.
selectOption : WITH identifier ('=' collectionTerm)? ;

// Cassandra has no such statement.
explainStatement : EXPLAIN selectStatement ;

// This clause and BYPASS CACHE are those of ScyllaDB, whose drivers send them to a node with shards.
usingTimeout : USING TIMEOUT term ;

selection : '*' | aliasedSelector (',' aliasedSelector)* ;

aliasedSelector : selector (AS alias=identifier)? ;

selector
    : operand                                                    # operandSelector
    | selector '.' identifier                                    # fieldSelector
    | selector '[' term ']'                                      # elementSelector
    | selector '[' (from=term '..' to=term? | '..' to=term) ']'  # sliceSelector
    | '-' selector                                               # negatedSelector
    | selector op=('*' | '/' | '%') selector                     # operationSelector
    | selector op=('+' | '-') selector                           # operationSelector
    ;

operand
    : COUNT '(' '*' ')'                                          # countOperand
    | CAST '(' selector AS type ')'                              # castOperand
    | functionName '(' (selector (',' selector)*)? ')'           # callOperand
    | identifier                                                 # columnOperand
    | literalTerm                                                # literalOperand
    | bindMarker                                                 # markerOperand
    | '(' type ')' operand                                       # hintOperand
    | '(' selector (',' selector)* ')'                           # tupleOperand
    | '[' (selector (',' selector)*)? ']'                        # listOperand
    | NUMBERS                                                    # numbersOperand
    | '{' (selector (',' selector)*)? '}'                        # setOperand
    | '{' selector ':' selector (',' selector ':' selector)* '}' # mapOperand
    ;

ordering : identifier (ANN OF term)? (ASC | DESC)? ;

limitValue : INTEGER | bindMarker ;

whereClause : relation (AND relation)* ;

relation
    : '(' relation ')'                                                       # nestedRelation
    | TOKEN '(' identifier (',' identifier)* ')' comparison term             # tokenRelation
    | '(' identifier (',' identifier)* ')' comparison term                   # columnsRelation
    | '(' identifier (',' identifier)* ')' NOT? IN inValues                  # columnsInRelation
    | identifier comparison term                                             # columnRelation
    | identifier NOT? IN inValues                                            # inRelation
    | identifier NOT? CONTAINS KEY? term                                     # containsRelation
    | identifier '[' term ']' comparison term                                # elementRelation
    | identifier LIKE term                                                   # likeRelation
    | identifier IS NOT NULL                                                 # isNotNullRelation
    | (column=identifier | TOKEN? '(' identifier (',' identifier)* ')')
      BETWEEN term AND term                                                  # betweenRelation
    ;

inValues : bindMarker | '(' (term (',' term)*)? ')' ;

comparison : '=' | '<' | '<=' | '>' | '>=' | '!=' ;

// ---- INSERT, UPDATE, DELETE, BATCH

insertStatement
    : INSERT INTO tableName JSON jsonValue (DEFAULT (NULL | UNSET))? (IF NOT EXISTS)? usingClause?
    | INSERT INTO tableName '(' identifier (',' identifier)* ')'
      VALUES '(' term (',' term)* ')' (IF NOT EXISTS)? usingClause?
    ;

jsonValue : STRING | bindMarker ;

usingClause : USING usingAttribute (AND usingAttribute)* ;

usingAttribute : TIMESTAMP attributeValue | TTL attributeValue | TIMEOUT term ;

attributeValue : INTEGER | bindMarker ;

updateStatement
    : UPDATE tableName usingClause? SET assignment (',' assignment)* WHERE whereClause ifClause?
    ;

assignment
    : identifier '=' term ('+' source=identifier)?               # setAssignment
    | identifier '=' source=identifier op=('+' | '-') term       # addAssignment
    | identifier '=' source=identifier INTEGER                   # counterAssignment
    | identifier op=('+=' | '-=') term                           # shortAssignment
    | identifier '[' key=term ']' '=' value=term                 # elementAssignment
    | identifier '.' field=identifier '=' term                   # fieldAssignment
    ;

ifClause : IF EXISTS | IF condition (AND condition)* ;

condition
    : column=identifier ('[' element=term ']' | '.' field=identifier)?
      (comparison value=term | IN inValues)
    | column=identifier CONTAINS KEY? value=term
    ;

deleteStatement
    : DELETE (deletion (',' deletion)*)? FROM tableName usingClause? WHERE whereClause ifClause?
    ;

deletion
    : identifier                                                 # columnDeletion
    | identifier '[' term ']'                                    # elementDeletion
    | identifier '.' field=identifier                            # fieldDeletion
    ;

batchStatement
    : BEGIN kind=(UNLOGGED | COUNTER)? BATCH usingClause? (batchEntry ';'?)* APPLY BATCH
    ;

batchEntry : insertStatement | updateStatement | deleteStatement ;

truncateStatement : TRUNCATE (TABLE | COLUMNFAMILY)? tableName usingTimeout? ;

useStatement : USE identifier ;

// ---- transactions

transactionStatement
    : BEGIN TRANSACTION
      (let ';')*
      (selectStatement ';' | SELECT returned (',' returned)* ';')?
      (branch (ELSE branch)* otherwise? END IF ';'?)?
      (batchEntry ';')*
      COMMIT TRANSACTION
    ;

let : LET identifier '=' '(' selectStatement ')' ;

returned : term (AS identifier)? ;

branch : IF disjunction THEN (batchEntry ';')* ;

otherwise : ELSE (batchEntry ';')* ;

disjunction : conjunction (OR conjunction)* ;

conjunction : predicate (AND predicate)* ;

predicate
    : NOT predicate                                              # notPredicate
    | '(' disjunction ')'                                        # nestedPredicate
    | identifier IS NOT? NULL                                    # rowPredicate
    | term (IS NOT? NULL | comparison term | NOT? IN inValues)   # valuePredicate
    ;

// A value that a LET has read. Only a transaction may have it.
reference : row=identifier '.' column=identifier referencePart* ;

referencePart : '[' term ']' | '.' identifier ;

// ---- schema

createKeyspaceStatement : CREATE (KEYSPACE | SCHEMA) ifNotExists? identifier WITH properties ;

alterKeyspaceStatement : ALTER (KEYSPACE | SCHEMA) ifExists? identifier WITH properties ;

dropKeyspaceStatement : DROP (KEYSPACE | SCHEMA) ifExists? identifier ;

createTableStatement
    : CREATE (TABLE | COLUMNFAMILY) ifNotExists? name=tableName
      '(' tableElement (',' tableElement?)* ')'
      (WITH tableProperty (AND tableProperty)*)?
    | CREATE (TABLE | COLUMNFAMILY) ifNotExists? name=tableName LIKE source=tableName
      (WITH likeOption (AND likeOption)*)?
    ;

likeOption : INDEXES | COMMENTS | SECURITY LABELS | property ;

tableElement
    : columnDefinition (PRIMARY KEY)?                            # columnElement
    | PRIMARY KEY '(' partitionKey (',' identifier)* ')'         # primaryKeyElement
    ;

partitionKey : identifier | '(' identifier (',' identifier)* ')' ;

tableProperty
    : CLUSTERING ORDER BY '(' ordering (',' ordering)* ')'       # clusteringOrderProperty
    | COMPACT STORAGE                                            # compactStorageProperty
    | property                                                   # plainProperty
    ;

alterTableStatement
    : ALTER (TABLE | COLUMNFAMILY) ifExists? tableName
      ( ADD ifNotExists? ( columnDefinition (',' columnDefinition)*
                         | '(' columnDefinition (',' columnDefinition)* ')' )
      | DROP ifExists? ( drop+=identifier | '(' drop+=identifier (',' drop+=identifier)* ')' )
        (USING TIMESTAMP INTEGER)?
      | RENAME ifExists? renaming (AND renaming)*
      | ALTER ifExists? altered=identifier (TYPE type | mask | DROP MASKED | check | DROP CHECK)
      | WITH properties
      )
    ;

columnDefinition : identifier type STATIC? (NOT NULL)? mask? check? ;

check : CHECK constraint (AND constraint)* ;

// The name is that of a function, such as LENGTH, or that of the column.
constraint : NOT NULL | identifier (call='(' ')')? (comparison literalTerm)? ;

mask : MASKED WITH (DEFAULT | functionName '(' (term (',' term)*)? ')') ;

renaming : from=identifier TO to=identifier ;

dropTableStatement : DROP (TABLE | COLUMNFAMILY) ifExists? tableName ;

createTypeStatement
    : CREATE TYPE ifNotExists? tableName '(' fieldDefinition (',' fieldDefinition?)* ')'
    ;

fieldDefinition : identifier type ;

alterTypeStatement
    : ALTER TYPE ifExists? tableName
      ( ADD ifNotExists? fieldDefinition
      | RENAME ifExists? renaming (AND renaming)*
      | ALTER identifier TYPE type
      )
    ;

dropTypeStatement : DROP TYPE ifExists? tableName ;

createIndexStatement
    : CREATE CUSTOM? INDEX ifNotExists? name=identifier? ON tableName
      '(' (indexTarget (',' indexTarget)*)? ')' (USING className=STRING)?
      (WITH OPTIONS '=' mapLiteral)?
    ;

indexTarget : identifier | part=(KEYS | VALUES | ENTRIES | FULL) '(' identifier ')' ;

dropIndexStatement : DROP INDEX ifExists? tableName ;

createViewStatement
    : CREATE MATERIALIZED VIEW ifNotExists? name=tableName
      AS SELECT selection FROM source=tableName (WHERE whereClause)?
      PRIMARY KEY '(' partitionKey (',' identifier)* ')'
      (WITH tableProperty (AND tableProperty)*)?
    ;

alterViewStatement : ALTER MATERIALIZED VIEW ifExists? tableName WITH properties ;

dropViewStatement : DROP MATERIALIZED VIEW ifExists? tableName ;

annotateStatement
    : (COMMENT | SECURITY LABEL (FOR provider=roleName)?) ON
      ( target=KEYSPACE identifier
      | target=(TABLE | COLUMNFAMILY | TYPE) tableName
      | target=(COLUMN | FIELD) tableName '.' identifier
      )
      IS (STRING | NULL)
    ;

properties : property (AND property)* ;

property : identifier '=' (propertyValue | mapLiteral) ;

propertyValue : constant | cassandraKeyword ;

constant : STRING | INTEGER | FLOAT | BOOLEAN | DURATION | UUID | HEX | NAN | INFINITY ;

mapLiteral : '{' (mapEntry (',' mapEntry)*)? '}' ;

mapEntry : key=constant ':' value=constant ;

ifNotExists : IF NOT EXISTS ;

ifExists : IF EXISTS ;

// ---- DESCRIBE

describeStatement
    : (DESCRIBE | DESC)
      ( FULL? SCHEMA
      | CLUSTER
      | KEYSPACES
      | TABLES
      | COLUMNFAMILIES
      | TYPES
      | FUNCTIONS
      | AGGREGATES
      | ONLY? KEYSPACE identifier?
      | (TABLE | COLUMNFAMILY) tableName
      | TYPE tableName
      | INDEX tableName
      | MATERIALIZED VIEW tableName
      | FUNCTION tableName
      | AGGREGATE tableName
      | tableName
      )
      (WITH INTERNALS)?
    ;

// ---- roles and permissions

roleStatement
    : CREATE ROLE ifNotExists? roleName (WITH roleOption (AND roleOption)*)?     # createRole
    | ALTER ROLE ifExists? roleName (WITH roleOption (AND roleOption)*)?         # alterRole
    | DROP ROLE ifExists? roleName                                               # dropRole
    | CREATE USER ifNotExists? userName userOptions                              # createUser
    | ALTER USER ifExists? userName userOptions                                  # alterUser
    | DROP USER ifExists? userName                                               # dropUser
    | GRANT permissions ON resource TO roleName                                  # grantPermissions
    | REVOKE permissions ON resource FROM roleName                               # grantPermissions
    | GRANT role=roleName TO grantee=roleName                                    # grantRole
    | REVOKE role=roleName FROM grantee=roleName                                 # grantRole
    | ADD IDENTITY ifNotExists? STRING TO ROLE userName                          # addIdentity
    | DROP IDENTITY ifExists? STRING                                             # dropIdentity
    | LIST ROLES (OF roleName)? NORECURSIVE?                                     # listRoles
    | LIST SUPERUSERS                                                            # listSuperusers
    | LIST USERS                                                                 # listUsers
    | LIST permissions (ON resource)? (OF roleName)? NORECURSIVE?                # listPermissions
    ;

roleName : identifier | STRING ;

userName : IDENTIFIER | ownKeyword | STRING ;

roleOption
    : HASHED? PASSWORD '=' STRING
    | GENERATED (PASSWORD | TOKEN)
    | TOKEN '=' NULL
    | (LOGIN | SUPERUSER) '=' BOOLEAN
    | OPTIONS '=' mapLiteral
    | ACCESS TO (ALL DATACENTERS | DATACENTERS strings)
    | ACCESS FROM (ALL CIDRS | CIDRS strings)
    ;

strings : '{' STRING (',' STRING)* '}' ;

userOptions
    : (WITH (HASHED? PASSWORD STRING | GENERATED PASSWORD))? status=(SUPERUSER | NOSUPERUSER)?
    ;

permissions : ALL PERMISSIONS? | permission PERMISSION? (',' permission PERMISSION?)* ;

permission
    : CREATE | ALTER | DROP | SELECT | MODIFY | AUTHORIZE | DESCRIBE | EXECUTE | UNMASK
    | SELECT_MASKED
    ;

resource
    : ALL (KEYSPACES | ROLES | NODES)
    | (ALL TABLES IN)? KEYSPACE identifier
    | ROLE roleName
    | (TABLE | COLUMNFAMILY)? tableName
    | ALL FUNCTIONS (IN KEYSPACE identifier)?
    | FUNCTION functionName '(' (type (',' type)*)? ')'
    | ALL MBEANS
    | (MBEAN | MBEANS) STRING
    ;

// ---- known statements that are not supported

unsupportedStatement
    : CREATE (OR REPLACE)? what=FUNCTION anything
    | CREATE (OR REPLACE)? what=AGGREGATE anything
    | CREATE what=TRIGGER anything
    | ALTER (TABLE | COLUMNFAMILY) ifExists? tableName DROP COMPACT what=STORAGE
    ;

anything : ~';'* ;

dropUnsupportedStatement
    : DROP (FUNCTION | AGGREGATE) ifExists? tableName (signature='(' (type (',' type)*)? ')')?
    | DROP TRIGGER ifExists? identifier ON tableName
    ;

// ---- terms

term
    : literalTerm                                                # simpleTerm
    | bindMarker                                                 # markerTerm
    | '(' type ')' term                                          # hintTerm
    | CAST '(' term AS type ')'                                  # castTerm
    | functionName '(' (term (',' term)*)? ')'                   # callTerm
    | reference                                                  # referenceTerm
    | collectionTerm                                             # collection
    | '(' term (',' term)* ')'                                   # tupleTerm
    | '-' term                                                   # negatedTerm
    | term op=('*' | '/' | '%') term                             # operationTerm
    | term op=('+' | '-') term                                   # operationTerm
    ;

literalTerm
    : STRING
    | INTEGER
    | FLOAT
    | BOOLEAN
    | DURATION
    | UUID
    | HEX
    | NULL
    | '-'? (NAN | INFINITY)
    ;

bindMarker : '?' | ':' identifier ;

collectionTerm
    : '[' (term (',' term)*)? ']'                                # listTerm
    | NUMBERS                                                    # numbersTerm
    | '{' '}'                                                    # emptyTerm
    | '{' identifier ':' term (',' identifier ':' term)* '}'     # userTypeTerm
    | '{' term ':' term (',' term ':' term)* '}'                 # mapTerm
    | '{' term (',' term)* '}'                                   # setTerm
    ;

functionName : (identifier '.')? (identifier | TOKEN) ;

tableName : (keyspace=identifier '.')? name=identifier ;

type
    : FROZEN '<' type '>'
    | (identifier | SET) '<' typeArgument (',' typeArgument)* '>'
    | identifier ('.' identifier)?
    | STRING
    ;

typeArgument : type | INTEGER ;

identifier : IDENTIFIER | QUOTED | cassandraKeyword | ownKeyword ;

// The keywords of Cassandra that are not reserved.
cassandraKeyword
    : ACCESS | AGGREGATE | AGGREGATES | ALL | ANN | AS | CAST | CIDRS | CLUSTER | CLUSTERING
    | COMPACT | CONTAINS | COUNT | COUNTER | CUSTOM | DATACENTERS | DEFAULT | DISTINCT | EXISTS
    | FILTERING | FROZEN | FUNCTION | FUNCTIONS | GROUP | HASHED | IDENTITY | INTERNALS | JSON | KEY
    | KEYS | KEYSPACES | LIKE | LIST | LOGIN | MASKED | MBEAN | MBEANS | NOSUPERUSER | ONLY
    | OPTIONS | PARTITION | PASSWORD | PER | PERMISSION | PERMISSIONS | REPLACE | ROLE | ROLES
    | SELECT_MASKED | STATIC | STORAGE | SUPERUSER | TABLES | TIMESTAMP | TRIGGER | TTL | TYPE
    | TYPES | UNMASK | UNSET | USER | USERS | VALUES
    | COLUMNFAMILIES // another spelling of TABLES
    ;

// Keywords that are plain names in Cassandra 5.0.
ownKeyword
    : AFTER | BETWEEN | BYPASS | CACHE | CHANGES | CHECK | COLUMN | COMMENT | COMMENTS | COMMIT
    | ELSE | END | EXPLAIN | FIELD | FOR | GENERATED | INDEXES | LABEL | LABELS | LET | NODES
    | SECURITY | SUPERUSERS | THEN | TIMEOUT | TRANSACTION
    ;

// ---- identifiers and keywords

ACCESS : 'ACCESS' ;
ADD : 'ADD' ;
AFTER : 'AFTER' ;
AGGREGATE : 'AGGREGATE' ;
AGGREGATES : 'AGGREGATES' ;
ALL : 'ALL' ;
ALLOW : 'ALLOW' ;
ALTER : 'ALTER' ;
AND : 'AND' ;
ANN : 'ANN' ;
APPLY : 'APPLY' ;
AS : 'AS' ;
ASC : 'ASC' ;
AUTHORIZE : 'AUTHORIZE' ;
BATCH : 'BATCH' ;
BEGIN : 'BEGIN' ;
BETWEEN : 'BETWEEN' ;
BY : 'BY' ;
BYPASS : 'BYPASS' ;
CACHE : 'CACHE' ;
CAST : 'CAST' ;
CHANGES : 'CHANGES' ;
CHECK : 'CHECK' ;
CIDRS : 'CIDRS' ;
CLUSTER : 'CLUSTER' ;
CLUSTERING : 'CLUSTERING' ;
COLUMN : 'COLUMN' ;
COLUMNFAMILIES : 'COLUMNFAMILIES' ;
COLUMNFAMILY : 'COLUMNFAMILY' ;
COMMENT : 'COMMENT' ;
COMMENTS : 'COMMENTS' ;
COMMIT : 'COMMIT' ;
COMPACT : 'COMPACT' ;
CONTAINS : 'CONTAINS' ;
COUNT : 'COUNT' ;
COUNTER : 'COUNTER' ;
CREATE : 'CREATE' ;
CUSTOM : 'CUSTOM' ;
DATACENTERS : 'DATACENTERS' ;
DEFAULT : 'DEFAULT' ;
DELETE : 'DELETE' ;
DESC : 'DESC' ;
DESCRIBE : 'DESCRIBE' ;
DISTINCT : 'DISTINCT' ;
DROP : 'DROP' ;
ELSE : 'ELSE' ;
END : 'END' ;
ENTRIES : 'ENTRIES' ;
EXECUTE : 'EXECUTE' ;
EXISTS : 'EXISTS' ;
EXPLAIN : 'EXPLAIN' ;
FIELD : 'FIELD' ;
FILTERING : 'FILTERING' ;
FOR : 'FOR' ;
FROM : 'FROM' ;
FROZEN : 'FROZEN' ;
FULL : 'FULL' ;
FUNCTION : 'FUNCTION' ;
FUNCTIONS : 'FUNCTIONS' ;
GENERATED : 'GENERATED' ;
GRANT : 'GRANT' ;
GROUP : 'GROUP' ;
HASHED : 'HASHED' ;
IDENTITY : 'IDENTITY' ;
IF : 'IF' ;
IN : 'IN' ;
INDEX : 'INDEX' ;
INDEXES : 'INDEXES' ;
INFINITY : 'INFINITY' ;
INSERT : 'INSERT' ;
INTERNALS : 'INTERNALS' ;
INTO : 'INTO' ;
IS : 'IS' ;
JSON : 'JSON' ;
KEY : 'KEY' ;
KEYS : 'KEYS' ;
KEYSPACE : 'KEYSPACE' ;
KEYSPACES : 'KEYSPACES' ;
LABEL : 'LABEL' ;
LABELS : 'LABELS' ;
LET : 'LET' ;
LIKE : 'LIKE' ;
LIMIT : 'LIMIT' ;
LIST : 'LIST' ;
LOGIN : 'LOGIN' ;
MASKED : 'MASKED' ;
MATERIALIZED : 'MATERIALIZED' ;
MBEAN : 'MBEAN' ;
MBEANS : 'MBEANS' ;
MODIFY : 'MODIFY' ;
NAN : 'NAN' ;
NODES : 'NODES' ;
NORECURSIVE : 'NORECURSIVE' ;
NOSUPERUSER : 'NOSUPERUSER' ;
NOT : 'NOT' ;
NULL : 'NULL' ;
OF : 'OF' ;
ON : 'ON' ;
ONLY : 'ONLY' ;
OPTIONS : 'OPTIONS' ;
OR : 'OR' ;
ORDER : 'ORDER' ;
PARTITION : 'PARTITION' ;
PASSWORD : 'PASSWORD' ;
PER : 'PER' ;
PERMISSION : 'PERMISSION' ;
PERMISSIONS : 'PERMISSIONS' ;
PRIMARY : 'PRIMARY' ;
RENAME : 'RENAME' ;
REPLACE : 'REPLACE' ;
REVOKE : 'REVOKE' ;
ROLE : 'ROLE' ;
ROLES : 'ROLES' ;
SCHEMA : 'SCHEMA' ;
SECURITY : 'SECURITY' ;
SELECT : 'SELECT' ;
SELECT_MASKED : 'SELECT_MASKED' ;
SET : 'SET' ;
STATIC : 'STATIC' ;
STORAGE : 'STORAGE' ;
SUPERUSER : 'SUPERUSER' ;
SUPERUSERS : 'SUPERUSERS' ;
TABLE : 'TABLE' ;
TABLES : 'TABLES' ;
THEN : 'THEN' ;
TIMEOUT : 'TIMEOUT' ;
TIMESTAMP : 'TIMESTAMP' ;
TO : 'TO' ;
TOKEN : 'TOKEN' ;
TRANSACTION : 'TRANSACTION' ;
TRIGGER : 'TRIGGER' ;
TRUNCATE : 'TRUNCATE' ;
TTL : 'TTL' ;
TYPE : 'TYPE' ;
TYPES : 'TYPES' ;
UNLOGGED : 'UNLOGGED' ;
UNMASK : 'UNMASK' ;
UNSET : 'UNSET' ;
UPDATE : 'UPDATE' ;
USE : 'USE' ;
USER : 'USER' ;
USERS : 'USERS' ;
USING : 'USING' ;
VALUES : 'VALUES' ;
VIEW : 'VIEW' ;
WHERE : 'WHERE' ;
WITH : 'WITH' ;

BOOLEAN : 'TRUE' | 'FALSE' ;

STRING : '\'' ( ~'\'' | '\'\'' )* '\'' | '$$' .*? '$$' ;

QUOTED : '"' ( ~'"' | '""' )+ '"' ;

UUID : HEX8 '-' HEX4 '-' HEX4 '-' HEX4 '-' HEX4 HEX8 ;

HEX : '0X' HEXDIGIT* ;

DURATION
    : '-'? (DIGITS UNIT)+
    | ISO_DURATION {getText().matches(".*[0-9].*")}?
    ;

INTEGER : '-'? DIGITS ;

// The slice 1..3 has two integers, and 1...3 begins with the float 1.
FLOAT
    : '-'? DIGITS ('.' DIGITS | '.' {_input.LA(1) != '.' || _input.LA(2) == '.'}?)? ('E' [+-]? DIGITS)?
    ;

IDENTIFIER : [A-Z] [A-Z0-9_]* ;

// In lower case, p1d is a name.
fragment ISO_DURATION options { caseInsensitive = false; }
    : '-'? 'P' (DIGITS 'Y')? (DIGITS 'M')? (DIGITS 'D')? ('T' (DIGITS 'H')? (DIGITS 'M')? (DIGITS 'S')?)?
    | '-'? 'P' DIGITS 'W'
    | '-'? 'P' DIGITS '-' DIGITS '-' DIGITS 'T' DIGITS ':' DIGITS ':' DIGITS
    ;
fragment DIGITS : [0-9]+ ;
fragment HEXDIGIT : [0-9A-F] ;
fragment HEX4 : HEXDIGIT HEXDIGIT HEXDIGIT HEXDIGIT ;
fragment HEX8 : HEX4 HEX4 ;
fragment UNIT : 'Y' | 'MO' | 'W' | 'D' | 'H' | 'M' | 'S' | 'MS' | 'US' | 'µS' | 'NS' ;

BLANK : [ \t\r\n]+ -> skip ;
LINE_COMMENT : ('--' | '//') ~[\r\n]* -> skip ;
BLOCK_COMMENT : '/*' .*? '*/' -> skip ;
// One token for a comment without an end. Otherwise each further /* would be read to the end again.
OPEN_COMMENT : '/*' (~'*' | '*'+ ~[*/])* '*'* EOF ;
ANY : . ;
// A long list of numbers with its brackets. This rule never matches: NumberListLexer makes the token.
NUMBERS : . ;
