package io.quorate.tools.shell;

import io.quorate.tools.cli.CommandFailed;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The answers of {@code HELP}: the syntax of each statement and command, with an example. */
final class HelpText {
  private static final String OVERVIEW =
      """
      CQL statements end with a semicolon; shell commands need none. Tab completes.
      HELP SELECT shows the syntax of a statement with an example.

        DESCRIBE ...            show keyspaces, tables, views and types as CQL
        USE keyspace            set the default keyspace
        LOGIN role              switch to another role
        CONSISTENCY [level]     set how many replicas must respond
        SERIAL CONSISTENCY ...  set the consistency level of IF conditions
        EXPAND ON|OFF|AUTO      print one value per line (AUTO: for wide rows)
        PAGING ON|OFF|rows      pause after each screen, never, or after n rows
        FORMAT TABLE|JSON|CSV   set the result format
        TRACING ON|OFF          trace each statement
        SOURCE 'file'           run a script
        CAPTURE 'file'|OFF      append results to a file
        COPY ... TO|FROM ...;   export or import a file
        SHOW VERSION|HOST       show the versions, or the connected node
        SHOW REPLICAS token     show the nodes that store a token
        SHOW SESSION id         show a trace
        \\d table, \\du           describe a table briefly; list roles
        \\e                      edit the last input in your editor
        \\watch [seconds [runs]] rerun the last SELECT
        WATCH table             follow a table's changes until Ctrl-C
        CLEAR, EXIT
      """;

  /** A topic begins with its name at the left margin. Its last lines are an example. */
  private static final String TOPICS =
      """
      SELECT
        SELECT * | column, ... FROM table
            [WHERE column = value AND ...] [GROUP BY column, ...]
            [ORDER BY column [DESC]] [PER PARTITION LIMIT n] [LIMIT n]
            [ALLOW FILTERING]
        WHERE names the whole partition key or a column with an index. Otherwise
        it needs ALLOW FILTERING, which reads all rows.
        ORDER BY column ANN OF [0.1, ...] LIMIT n finds the nearest vectors. After
        it, WITH ann_options = {'rerank_k': 100} or {'exact': true} improves recall.
        CHANGES AFTER cursor | null | NOW, after the table, reads a page of its
        change feed; see HELP WATCH.
      Example:
        SELECT item, amount FROM shop.orders WHERE customer = 'anna' LIMIT 10;

      EXPLAIN
        EXPLAIN SELECT ...
        Shows the partitions, indexes, filters and replicas of a query without
        running it. TRACING ON shows the steps of a statement that runs.
      Example:
        EXPLAIN SELECT * FROM shop.orders WHERE customer = 'anna';

      INSERT
        INSERT INTO table (column, ...) VALUES (value, ...)
            [IF NOT EXISTS] [USING TTL seconds]
        Without IF, a row with the same key is overwritten.
      Example:
        INSERT INTO shop.orders (customer, placed, item)
            VALUES ('anna', '2026-12-01 10:00', 'lamp');

      UPDATE
        UPDATE table [USING TTL seconds] SET column = value, ...
            WHERE key = value AND ... [IF column = value AND ... | IF EXISTS]
        Without IF, a row that does not exist is created.
      Example:
        UPDATE shop.orders SET amount = 2
            WHERE customer = 'anna' AND placed = '2026-12-01 10:00';

      DELETE
        DELETE [column, ...] FROM table WHERE key = value AND ... [IF EXISTS]
      Example:
        DELETE FROM shop.orders WHERE customer = 'anna';

      BEGIN BATCH
        BEGIN [UNLOGGED | COUNTER] BATCH statement; ... APPLY BATCH
        A logged batch is eventually applied in full, or not at all.
      Example:
        BEGIN BATCH
          INSERT INTO shop.users (name, email) VALUES ('ben', 'ben@example.org');
          DELETE FROM shop.users WHERE name = 'benjamin';
        APPLY BATCH;

      BEGIN TRANSACTION
        BEGIN TRANSACTION
          [LET name = (SELECT ... one row); ...]
          [SELECT ... FROM ...; | SELECT name.column, ...;]
          [IF condition THEN change; ... [ELSE IF ...] [ELSE change; ...] END IF]
          [change; ...]
        COMMIT TRANSACTION
        Reads and changes rows in several partitions atomically. The result
        shows the values before the changes.
      Example:
        BEGIN TRANSACTION
          LET payer = (SELECT balance FROM bank.accounts WHERE name = 'anna');
          LET payee = (SELECT balance FROM bank.accounts WHERE name = 'ben');
          SELECT payer.balance, payee.balance;
          IF payer.balance >= 30 AND payee.balance IS NOT NULL THEN
            UPDATE bank.accounts SET balance -= 30 WHERE name = 'anna';
            UPDATE bank.accounts SET balance += 30 WHERE name = 'ben';
          END IF
        COMMIT TRANSACTION;

      TRUNCATE
        TRUNCATE table
        Removes all rows.
      Example:
        TRUNCATE shop.orders;

      USE
        USE keyspace
      Example:
        USE shop;

      LOGIN
        LOGIN role ['password']
        Without the password, the shell asks for it.
      Example:
        LOGIN anna

      CREATE KEYSPACE
        CREATE KEYSPACE [IF NOT EXISTS] name WITH replication = {...}
        The replication factor is the number of copies in each data centre.
      Example:
        CREATE KEYSPACE shop WITH replication =
            {'class': 'NetworkTopologyStrategy', 'datacenter1': 3};

      ALTER KEYSPACE
        ALTER KEYSPACE name WITH replication = {...}
      Example:
        ALTER KEYSPACE shop WITH replication =
            {'class': 'NetworkTopologyStrategy', 'datacenter1': 5};

      DROP KEYSPACE
        DROP KEYSPACE [IF EXISTS] name
      Example:
        DROP KEYSPACE shop;

      CREATE TABLE
        CREATE TABLE [IF NOT EXISTS] table (column type, ..., PRIMARY KEY (...))
            [WITH option = value AND ...]
        The first column of the key is the partition key: its rows are stored
        together. The other key columns sort the rows within a partition.
      Example:
        CREATE TABLE shop.orders (customer text, placed timestamp, item text,
            amount int, PRIMARY KEY (customer, placed))
            WITH CLUSTERING ORDER BY (placed DESC);

      ALTER TABLE
        ALTER TABLE table ADD column type | DROP column | RENAME key TO name
            | ALTER column CHECK condition AND ... | ALTER column DROP CHECK
            | WITH option = value AND ...
      Example:
        ALTER TABLE shop.orders ADD colour text;

      CHECK
        column type [NOT NULL] [CHECK condition AND ...]
        Every written value must meet the conditions: column < value,
        LENGTH() < n, OCTET_LENGTH() < n, REGEXP() = 'pattern', JSON(), NOT NULL.
      Example:
        ALTER TABLE shop.orders ALTER amount CHECK amount > 0;

      COMMENT ON
        COMMENT ON KEYSPACE name | TABLE table | COLUMN table.column
            | TYPE name | FIELD name.field IS 'text' | NULL
        SECURITY LABEL ON has the same form. DESCRIBE shows the texts.
      Example:
        COMMENT ON COLUMN shop.orders.amount IS 'in pieces';

      DROP TABLE
        DROP TABLE [IF EXISTS] table
      Example:
        DROP TABLE shop.orders;

      CREATE INDEX
        CREATE INDEX [IF NOT EXISTS] [name] ON table (column) [USING 'sai']
        Then WHERE can name the column without the partition key. With 'sai', it
        also finds ranges of numbers and times, and combines several indexes.
        On a vector of floats, 'sai' allows ANN OF. Add WITH OPTIONS =
        {'similarity_function': 'euclidean'} or 'dot_product' to replace the cosine.
      Example:
        CREATE INDEX by_item ON shop.orders (item) USING 'sai';

      DROP INDEX
        DROP INDEX [IF EXISTS] name
      Example:
        DROP INDEX shop.by_item;

      CREATE MATERIALIZED VIEW
        CREATE MATERIALIZED VIEW [IF NOT EXISTS] name AS
            SELECT * | column, ... FROM table WHERE column IS NOT NULL AND ...
            PRIMARY KEY (...) [WITH CLUSTERING ORDER BY (column ASC | DESC, ...)]
        A view shows the rows of a table under another key. That key has all key
        columns of the table, and at most one other column.
      Example:
        CREATE MATERIALIZED VIEW shop.of_item AS SELECT * FROM shop.orders
            WHERE item IS NOT NULL AND placed IS NOT NULL AND customer IS NOT NULL
            PRIMARY KEY (item, placed, customer);

      ALTER MATERIALIZED VIEW
        ALTER MATERIALIZED VIEW [IF EXISTS] name WITH option = value AND ...
      Example:
        ALTER MATERIALIZED VIEW shop.of_item WITH comment = 'for the warehouse';

      DROP MATERIALIZED VIEW
        DROP MATERIALIZED VIEW [IF EXISTS] name
      Example:
        DROP MATERIALIZED VIEW shop.of_item;

      CREATE TYPE
        CREATE TYPE [IF NOT EXISTS] name (field type, ...)
      Example:
        CREATE TYPE shop.address (street text, city text);

      ALTER TYPE
        ALTER TYPE name ADD field type | RENAME field TO name
      Example:
        ALTER TYPE shop.address ADD country text;

      DROP TYPE
        DROP TYPE [IF EXISTS] name
      Example:
        DROP TYPE shop.address;

      CREATE ROLE
        CREATE ROLE [IF NOT EXISTS] name [WITH option AND ...]
        PASSWORD = 'text', GENERATED PASSWORD    a generated one is shown once
        LOGIN = true, SUPERUSER = true           both are false by default
        ACCESS TO DATACENTERS {'name', ...}, ACCESS FROM CIDRS {'10.0.0.0/8', ...}
      Example:
        CREATE ROLE anna WITH GENERATED PASSWORD AND LOGIN = true;

      ALTER ROLE
        ALTER ROLE [IF EXISTS] name WITH option AND ...
        The options are those of CREATE ROLE.
      Example:
        ALTER ROLE anna WITH LOGIN = false;

      DROP ROLE
        DROP ROLE [IF EXISTS] name
      Example:
        DROP ROLE anna;

      GRANT
        GRANT permission, ... | ALL ON resource TO role
        GRANT role TO role
        Permissions: SELECT, MODIFY, CREATE, ALTER, DROP, AUTHORIZE, DESCRIBE,
            UNMASK, SELECT_MASKED
        Resources: ALL KEYSPACES, KEYSPACE name, TABLE table, ALL ROLES, ROLE name,
            ALL NODES (the admin port: SELECT to view, MODIFY to change)
      Example:
        GRANT SELECT, MODIFY ON KEYSPACE shop TO anna;

      REVOKE
        REVOKE permission, ... | ALL ON resource FROM role
        REVOKE role FROM role
      Example:
        REVOKE MODIFY ON KEYSPACE shop FROM anna;

      LIST
        LIST ROLES [OF role] [NORECURSIVE]
        LIST SUPERUSERS
        LIST permission | ALL [ON resource] [OF role] [NORECURSIVE]
      Example:
        LIST ALL PERMISSIONS OF anna;

      DESCRIBE
        DESCRIBE KEYSPACES | TABLES | TYPES | CLUSTER | SCHEMA
            | KEYSPACE name | TABLE table | TYPE name | name
        Prints names, or the statements that create the objects.
      Example:
        DESCRIBE TABLE shop.orders

      TYPES
        ascii bigint blob boolean counter date decimal double duration float inet
        int smallint text time timestamp timeuuid tinyint uuid varchar varint
        list<type> set<type> map<type, type> tuple<type, ...> vector<type, size>
        frozen<type> stores a collection or a user type as one value.
      Example:
        CREATE TABLE shop.users (name text PRIMARY KEY, email text,
            phones set<text>, home frozen<address>);

      COPY
        COPY table [(column, ...)] TO|FROM 'file' [WITH option = value AND ...]
        COPY (SELECT ...) TO 'file' [WITH option = value AND ...]
        HEADER = true         the first line names the columns
        FORMAT                'escaped' (default), 'csv' (Excel, pandas), 'text'
                              (PostgreSQL), 'cqlsh', 'cqlsh-old', 'jsonl', 'xlsx'.
                              A name with .jsonl, .xlsx or .gz needs no FORMAT
        ENCODING              'utf8' (default), 'cp1252' (Excel on Windows), ...
        DELIMITER, QUOTE, ESCAPE, NULL    the format; ',' '"' '\\' '' by default
        DATETIMEFORMAT, BOOLSTYLE, DECIMALSEP, THOUSANDSSEP    as in cqlsh
        BEGINTOKEN, ENDTOKEN  the token range to export
        MAXOUTPUTSIZE         rows per file of COPY TO
        PAGESIZE              rows per request of COPY TO
        MAXREQUESTS           concurrent writes of COPY FROM
        SKIPROWS, MAXROWS, SKIPCOLS    the part of the file to import
        TTL, INGESTRATE       seconds until rows expire; rows per second
        MAXPARSEERRORS, MAXINSERTERRORS, MAXATTEMPTS    when COPY FROM gives up
        ERRFILE               the file for refused rows; increments of counters that
                              may have been written are in ERRFILE.unknown
      Example:
        COPY shop.orders TO 'orders.csv' WITH HEADER = true;

      CONSISTENCY
        CONSISTENCY [ONE | QUORUM | LOCAL_QUORUM | ALL | SERIAL | ...]
      Example:
        CONSISTENCY QUORUM

      SERIAL CONSISTENCY
        SERIAL CONSISTENCY [SERIAL | LOCAL_SERIAL]
        A majority of the replicas decides on a statement with IF. With LOCAL_SERIAL,
        only the replicas in the data centre of the node count.
      Example:
        SERIAL CONSISTENCY LOCAL_SERIAL

      EXPAND
        EXPAND [ON | OFF | AUTO]
        AUTO prints one value per line if a row is wider than the terminal.
      Example:
        EXPAND ON

      PAGING
        PAGING [ON | OFF | rows]
        ON pauses after each screen; a number pauses after that many rows.
      Example:
        PAGING 50

      FORMAT
        FORMAT [TABLE | JSON | CSV]
      Example:
        FORMAT JSON

      TRACING
        TRACING [ON | OFF]
        ON shows which replicas each statement contacted, and when they responded.
        Only the first page of a result is traced.
      Example:
        TRACING ON

      WATCH
        WATCH [ALL] table | SELECT column, ... FROM table [LIMIT changes]
        Prints the change feed of a table WITH cdc = true, until Ctrl-C or the
        limit. ALL begins with the existing rows. With FORMAT JSON, each change is
        an object on one line.
      Example:
        WATCH shop.orders

      SOURCE
        SOURCE 'file'
      Example:
        SOURCE 'schema.cql'

      CAPTURE
        CAPTURE 'file' | OFF
        Results are appended to the file instead of being shown.
      Example:
        CAPTURE 'orders.txt'

      SHOW
        SHOW VERSION | HOST | SESSION id | REPLICAS token [keyspace]
      Example:
        SHOW HOST
      """;

  private static final Map<String, String> BY_NAME = byName();

  private HelpText() {}

  private static Map<String, String> byName() {
    Map<String, String> topics = new LinkedHashMap<>();
    for (String topic : TOPICS.split("\n\n")) {
      String[] parts = topic.strip().split("\n", 2);
      topics.put(parts[0], parts[1] + "\n");
    }
    return topics;
  }

  static List<String> topics() {
    return List.copyOf(BY_NAME.keySet());
  }

  /**
   * Returns the help for a topic.
   *
   * @param topic words such as {@code create table}; empty for an overview
   */
  static String of(String topic) {
    String name = topic.strip().replaceAll("\\s+", " ").toUpperCase(Locale.ROOT);
    if (name.isEmpty()) {
      return OVERVIEW;
    }
    String text = BY_NAME.get(name);
    if (text != null) {
      return text;
    }
    List<String> similar =
        BY_NAME.keySet().stream()
            .filter(each -> Arrays.asList(each.split(" ")).contains(name))
            .toList();
    if (similar.size() == 1) {
      return of(similar.getFirst());
    }
    if (similar.isEmpty()) {
      throw new CommandFailed("there is no help for " + name + "; HELP lists the commands");
    }
    return "HELP " + String.join("\nHELP ", similar) + "\n";
  }
}
