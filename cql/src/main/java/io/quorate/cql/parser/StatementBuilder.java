package io.quorate.cql.parser;

import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.parser.ParsedStatement.Assignment;
import io.quorate.cql.parser.ParsedStatement.Attributes;
import io.quorate.cql.parser.ParsedStatement.ColumnDefinition;
import io.quorate.cql.parser.ParsedStatement.Constraint;
import io.quorate.cql.parser.ParsedStatement.Describe;
import io.quorate.cql.parser.ParsedStatement.Modification;
import io.quorate.cql.parser.ParsedStatement.Ordering;
import io.quorate.metadata.schema.Annotations;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.antlr.v4.runtime.ParserRuleContext;
import org.jspecify.annotations.Nullable;

/** Converts a parse tree to a {@link ParsedStatement}. Used for one statement. */
record StatementBuilder(TermBuilder terms) {
  ParsedStatement statement(CqlParser.StatementContext tree) {
    ParserRuleContext child = (ParserRuleContext) tree.getChild(0);
    return switch (child.getRuleIndex()) {
      case CqlParser.RULE_selectStatement -> select(tree.selectStatement());
      case CqlParser.RULE_explainStatement ->
          new ParsedStatement.Explain(select(tree.explainStatement().selectStatement()));
      case CqlParser.RULE_insertStatement -> insert(tree.insertStatement());
      case CqlParser.RULE_updateStatement -> update(tree.updateStatement());
      case CqlParser.RULE_deleteStatement -> delete(tree.deleteStatement());
      case CqlParser.RULE_batchStatement -> batch(tree.batchStatement());
      case CqlParser.RULE_transactionStatement ->
          new TransactionBlockBuilder(terms).transaction(tree.transactionStatement());
      case CqlParser.RULE_useStatement ->
          new ParsedStatement.Use(TermBuilder.name(tree.useStatement().identifier()));
      case CqlParser.RULE_truncateStatement ->
          new ParsedStatement.Truncate(
              table(tree.truncateStatement().tableName()),
              timeout(tree.truncateStatement().usingTimeout()));
      case CqlParser.RULE_createKeyspaceStatement -> createKeyspace(tree.createKeyspaceStatement());
      case CqlParser.RULE_alterKeyspaceStatement -> alterKeyspace(tree.alterKeyspaceStatement());
      case CqlParser.RULE_dropKeyspaceStatement ->
          new ParsedStatement.DropKeyspace(
              TermBuilder.name(tree.dropKeyspaceStatement().identifier()),
              tree.dropKeyspaceStatement().ifExists() != null);
      case CqlParser.RULE_createTableStatement -> createTable(tree.createTableStatement());
      case CqlParser.RULE_alterTableStatement -> alterTable(tree.alterTableStatement());
      case CqlParser.RULE_dropTableStatement ->
          new ParsedStatement.DropTable(
              table(tree.dropTableStatement().tableName()),
              tree.dropTableStatement().ifExists() != null);
      case CqlParser.RULE_createTypeStatement -> createType(tree.createTypeStatement());
      case CqlParser.RULE_alterTypeStatement -> alterType(tree.alterTypeStatement());
      case CqlParser.RULE_dropTypeStatement ->
          new ParsedStatement.DropType(
              table(tree.dropTypeStatement().tableName()),
              tree.dropTypeStatement().ifExists() != null);
      case CqlParser.RULE_createIndexStatement -> createIndex(tree.createIndexStatement());
      case CqlParser.RULE_dropIndexStatement ->
          new ParsedStatement.DropIndex(
              table(tree.dropIndexStatement().tableName()),
              tree.dropIndexStatement().ifExists() != null);
      case CqlParser.RULE_createViewStatement -> createView(tree.createViewStatement());
      case CqlParser.RULE_alterViewStatement ->
          new ParsedStatement.AlterView(
              table(tree.alterViewStatement().tableName()),
              tree.alterViewStatement().ifExists() != null,
              properties(tree.alterViewStatement().properties().property()));
      case CqlParser.RULE_dropViewStatement ->
          new ParsedStatement.DropView(
              table(tree.dropViewStatement().tableName()),
              tree.dropViewStatement().ifExists() != null);
      case CqlParser.RULE_dropUnsupportedStatement ->
          dropUnsupported(tree.dropUnsupportedStatement());
      case CqlParser.RULE_annotateStatement -> annotate(tree.annotateStatement());
      case CqlParser.RULE_describeStatement -> describe(tree.describeStatement());
      case CqlParser.RULE_roleStatement -> RoleStatementBuilder.statement(tree.roleStatement());
      case CqlParser.RULE_unsupportedStatement -> unsupported(tree.unsupportedStatement());
      default ->
          throw new IllegalStateException("the grammar has a statement that is not implemented");
    };
  }

  static QualifiedName table(CqlParser.TableNameContext tree) {
    return new QualifiedName(
        tree.keyspace == null ? null : TermBuilder.name(tree.keyspace),
        TermBuilder.name(tree.name));
  }

  // ---- SELECT

  ParsedStatement.Select select(CqlParser.SelectStatementContext tree) {
    SelectorBuilder selection = new SelectorBuilder(terms);
    List<Selector> selectors = selection.selection(tree.selection());
    List<Term> groupBy = tree.groupBy.stream().map(selection::selector).toList();
    return new ParsedStatement.Select(
        table(tree.tableName()),
        tree.JSON() != null,
        tree.DISTINCT() != null,
        selectors,
        where(tree.whereClause()),
        groupBy,
        orderBy(tree.ordering()),
        tree.perPartitionLimit == null ? null : terms.limit(tree.perPartitionLimit),
        tree.limit == null ? null : terms.limit(tree.limit),
        tree.FILTERING() != null,
        annOptions(tree.selectOption()),
        tree.selectOption() != null && tree.selectOption().collectionTerm() == null,
        changes(tree.changesClause()),
        timeout(tree.usingTimeout()));
  }

  private ParsedStatement.@Nullable Changes changes(CqlParser.@Nullable ChangesClauseContext tree) {
    if (tree == null) {
      return null;
    }
    if (tree.term() == null && !tree.IDENTIFIER().getText().equalsIgnoreCase("now")) {
      throw SyntaxException.at(tree.getStop(), "CHANGES AFTER needs a cursor, null or NOW");
    }
    return new ParsedStatement.Changes(tree.term() == null ? null : terms.term(tree.term()));
  }

  private @Nullable Term timeout(CqlParser.@Nullable UsingTimeoutContext tree) {
    return tree == null ? null : terms.term(tree.term());
  }

  /** As in Cassandra, a column that is named twice keeps its place, and gets its last order. */
  private List<Ordering> orderBy(List<CqlParser.OrderingContext> trees) {
    List<Ordering> all = trees.stream().map(this::selectOrdering).toList();
    if (all.stream().anyMatch(ordering -> ordering.near() != null)) {
      return all; // a vector may have markers, which must not get lost
    }
    Map<String, Ordering> byColumn = new LinkedHashMap<>();
    all.forEach(ordering -> byColumn.put(ordering.column(), ordering));
    return List.copyOf(byColumn.values());
  }

  private Ordering selectOrdering(CqlParser.OrderingContext tree) {
    Term near = tree.term() == null ? null : terms.term(tree.term());
    return new Ordering(TermBuilder.name(tree.identifier()), tree.DESC() != null, near);
  }

  private @Nullable Term annOptions(CqlParser.@Nullable SelectOptionContext tree) {
    if (tree == null) {
      return null;
    }
    CqlParser.CollectionTermContext value = tree.collectionTerm();
    if (!TermBuilder.name(tree.identifier())
        .equals(value == null ? "cell_paging" : "ann_options")) {
      throw SyntaxException.at(
          tree.getStart(), "a SELECT can only have WITH ann_options = {...} or WITH cell_paging");
    }
    return value == null ? null : terms.collection(value);
  }

  private List<Relation> where(CqlParser.@Nullable WhereClauseContext tree) {
    return tree == null ? List.of() : tree.relation().stream().flatMap(terms::relations).toList();
  }

  // ---- INSERT, UPDATE, DELETE

  private Modification insert(CqlParser.InsertStatementContext tree) {
    ParsedStatement.Conditions conditions =
        tree.IF() == null
            ? ParsedStatement.Conditions.NONE
            : new ParsedStatement.Conditions(ParsedStatement.Conditions.Kind.NOT_EXISTS, List.of());
    if (tree.JSON() != null) {
      return new ParsedStatement.InsertJson(
          table(tree.tableName()),
          terms.json(tree.jsonValue()),
          tree.UNSET() != null,
          conditions,
          attributes(tree.usingClause()));
    }
    return new ParsedStatement.Insert(
        table(tree.tableName()),
        TermBuilder.names(tree.identifier()),
        tree.term().stream().map(terms::term).toList(),
        conditions,
        attributes(tree.usingClause()));
  }

  private Attributes attributes(CqlParser.@Nullable UsingClauseContext tree) {
    Term timestamp = null;
    Term timeToLive = null;
    Term timeout = null;
    if (tree != null) {
      for (CqlParser.UsingAttributeContext attribute : tree.usingAttribute()) {
        if (attribute.TIMESTAMP() != null) {
          timestamp = replacing(timestamp, terms.attribute(attribute.attributeValue()));
        } else if (attribute.TTL() != null) {
          timeToLive = replacing(timeToLive, terms.attribute(attribute.attributeValue()));
        } else {
          timeout = replacing(timeout, terms.term(attribute.term()));
        }
      }
    }
    return new Attributes(timestamp, timeToLive, timeout);
  }

  /**
   * As in Cassandra, the last of two attributes counts. A marker in the first would have no type.
   */
  private static Term replacing(@Nullable Term earlier, Term later) {
    if (earlier != null && !(earlier instanceof Term.Literal)) {
      throw new SyntaxException("An attribute of USING is given twice");
    }
    return later;
  }

  private ParsedStatement.Update update(CqlParser.UpdateStatementContext tree) {
    List<Assignment> assignments = tree.assignment().stream().map(this::assignment).toList();
    return new ParsedStatement.Update(
        table(tree.tableName()),
        attributes(tree.usingClause()),
        assignments,
        where(tree.whereClause()),
        conditions(tree.ifClause()));
  }

  private ParsedStatement.Conditions conditions(CqlParser.@Nullable IfClauseContext tree) {
    if (tree == null) {
      return ParsedStatement.Conditions.NONE;
    }
    return tree.EXISTS() != null
        ? new ParsedStatement.Conditions(ParsedStatement.Conditions.Kind.EXISTS, List.of())
        : new ParsedStatement.Conditions(
            ParsedStatement.Conditions.Kind.COLUMNS,
            tree.condition().stream().map(terms::condition).toList());
  }

  private Assignment assignment(CqlParser.AssignmentContext tree) {
    return switch (tree) {
      case CqlParser.SetAssignmentContext set -> {
        if (set.source != null) {
          sameColumn(set.identifier(0), set.source);
        }
        yield new Assignment(
            TermBuilder.name(set.identifier(0)),
            set.source == null ? Assignment.Operation.SET : Assignment.Operation.PREPEND,
            null,
            terms.term(set.term()));
      }
      case CqlParser.AddAssignmentContext add -> {
        sameColumn(add.identifier(0), add.source);
        boolean adds = add.op.getText().equals("+");
        Term value = terms.term(add.term());
        yield new Assignment(
            TermBuilder.name(add.source),
            adds ? Assignment.Operation.APPEND : Assignment.Operation.REMOVE,
            null,
            adds || !terms.isInTransaction() ? value : subtrahend(value));
      }
      case CqlParser.CounterAssignmentContext counter -> {
        sameColumn(counter.identifier(0), counter.source);
        yield new Assignment(
            TermBuilder.name(counter.source),
            Assignment.Operation.APPEND,
            null,
            new Term.Literal(Term.LiteralKind.INTEGER, counter.INTEGER().getText()));
      }
      case CqlParser.ShortAssignmentContext shortForm ->
          new Assignment(
              TermBuilder.name(shortForm.identifier()),
              shortForm.op.getText().equals("+=")
                  ? Assignment.Operation.APPEND
                  : Assignment.Operation.REMOVE,
              null,
              terms.term(shortForm.term()));
      case CqlParser.ElementAssignmentContext element ->
          new Assignment(
              TermBuilder.name(element.identifier()),
              Assignment.Operation.SET_ELEMENT,
              terms.term(element.key),
              terms.term(element.value));
      case CqlParser.FieldAssignmentContext field ->
          new Assignment(
              TermBuilder.name(field.identifier(0)),
              Assignment.Operation.SET_FIELD,
              new Term.Literal(Term.LiteralKind.STRING, TermBuilder.name(field.field)),
              terms.term(field.term()));
      default -> throw new IllegalStateException("unknown form of assignment");
    };
  }

  /**
   * Returns the value that {@code n = n - a + b} subtracts, which is {@code a - b}. Outside a
   * transaction it is {@code a + b}, as in Cassandra.
   */
  private static Term subtrahend(Term rest) {
    if (!(rest instanceof Term.Call call) || !call.isSum()) {
      return rest;
    }
    String symbol = Arithmetic.symbol(Functions.plain(call.function()));
    return new Term.Call(
        "system." + Arithmetic.function("+".equals(symbol) ? "-" : "+"),
        List.of(subtrahend(call.arguments().getFirst()), call.arguments().getLast()));
  }

  private static void sameColumn(
      CqlParser.IdentifierContext target, CqlParser.IdentifierContext source) {
    if (!TermBuilder.name(target).equals(TermBuilder.name(source))) {
      throw new SyntaxException("Only expressions of the form X = X +<value> are supported.");
    }
  }

  private ParsedStatement.Delete delete(CqlParser.DeleteStatementContext tree) {
    Attributes attributes = attributes(tree.usingClause());
    if (attributes.timeToLive() != null) {
      throw new SyntaxException("TTL cannot be used with DELETE");
    }
    if (tree.usingClause() != null
        && tree.usingClause().usingAttribute().stream()
                .filter(each -> each.TIMESTAMP() != null)
                .count()
            > 1) {
      throw new SyntaxException("A DELETE has only one TIMESTAMP");
    }
    List<ParsedStatement.Deletion> deletions = new ArrayList<>();
    for (CqlParser.DeletionContext deletion : tree.deletion()) {
      deletions.add(
          switch (deletion) {
            case CqlParser.ColumnDeletionContext column ->
                new ParsedStatement.Deletion(TermBuilder.name(column.identifier()), null, null);
            case CqlParser.ElementDeletionContext element ->
                new ParsedStatement.Deletion(
                    TermBuilder.name(element.identifier()), terms.term(element.term()), null);
            case CqlParser.FieldDeletionContext field ->
                new ParsedStatement.Deletion(
                    TermBuilder.name(field.identifier(0)), null, TermBuilder.name(field.field));
            default -> throw new IllegalStateException("unknown form of deletion");
          });
    }
    return new ParsedStatement.Delete(
        table(tree.tableName()),
        List.copyOf(deletions),
        attributes,
        where(tree.whereClause()),
        conditions(tree.ifClause()));
  }

  Modification entry(CqlParser.BatchEntryContext tree) {
    if (tree instanceof TreePruning.BuiltEntry built) {
      return built.modification;
    }
    if (tree.insertStatement() != null) {
      return insert(tree.insertStatement());
    }
    return tree.updateStatement() != null
        ? update(tree.updateStatement())
        : delete(tree.deleteStatement());
  }

  private ParsedStatement batch(CqlParser.BatchStatementContext tree) {
    List<Modification> modifications = tree.batchEntry().stream().map(this::entry).toList();
    ParsedStatement.Batch.Kind kind =
        tree.kind == null
            ? ParsedStatement.Batch.Kind.LOGGED
            : ParsedStatement.Batch.Kind.valueOf(tree.kind.getText().toUpperCase(Locale.ROOT));
    return new ParsedStatement.Batch(kind, attributes(tree.usingClause()), modifications);
  }

  // ---- schema

  private static ParsedStatement createKeyspace(CqlParser.CreateKeyspaceStatementContext tree) {
    return new ParsedStatement.CreateKeyspace(
        TermBuilder.name(tree.identifier()),
        tree.ifNotExists() != null,
        properties(tree.properties().property()));
  }

  private static ParsedStatement alterKeyspace(CqlParser.AlterKeyspaceStatementContext tree) {
    return new ParsedStatement.AlterKeyspace(
        TermBuilder.name(tree.identifier()),
        tree.ifExists() != null,
        properties(tree.properties().property()));
  }

  private static Map<String, Object> properties(List<CqlParser.PropertyContext> trees) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (CqlParser.PropertyContext tree : trees) {
      String name = TermBuilder.name(tree.identifier());
      Object value =
          tree.mapLiteral() != null
              ? map(tree.mapLiteral())
              : TermBuilder.plain(tree.propertyValue());
      if (properties.put(name, value) != null) {
        throw new SyntaxException("Multiple definition for property '" + name + "'");
      }
    }
    return properties;
  }

  private static ParsedStatement createIndex(CqlParser.CreateIndexStatementContext tree) {
    List<ParsedStatement.IndexTarget> targets = new ArrayList<>();
    for (CqlParser.IndexTargetContext target : tree.indexTarget()) {
      targets.add(
          new ParsedStatement.IndexTarget(
              TermBuilder.name(target.identifier()),
              target.part == null ? null : target.part.getText()));
    }
    return new ParsedStatement.CreateIndex(
        tree.name == null ? null : TermBuilder.name(tree.name),
        table(tree.tableName()),
        List.copyOf(targets),
        tree.CUSTOM() != null,
        tree.className == null ? null : TermBuilder.unquoted(tree.className.getText()),
        tree.mapLiteral() == null ? Map.of() : map(tree.mapLiteral()),
        tree.ifNotExists() != null);
  }

  static Map<String, String> map(CqlParser.MapLiteralContext tree) {
    Map<String, String> map = new LinkedHashMap<>();
    for (CqlParser.MapEntryContext entry : tree.mapEntry()) {
      String key = TermBuilder.plain(entry.key);
      if (map.put(key, TermBuilder.plain(entry.value)) != null) {
        throw new SyntaxException("Multiple definition for property " + key);
      }
    }
    return map;
  }

  private ParsedStatement createTable(CqlParser.CreateTableStatementContext tree) {
    if (tree.source != null) {
      return new ParsedStatement.CreateTableLike(
          table(tree.name),
          table(tree.source),
          tree.ifNotExists() != null,
          tree.likeOption().stream().anyMatch(option -> option.INDEXES() != null),
          copiedAnnotations(tree.likeOption()),
          properties(
              tree.likeOption().stream()
                  .map(option -> option.property())
                  .filter(Objects::nonNull)
                  .toList()));
    }
    List<ColumnDefinition> columns = new ArrayList<>();
    List<String> partitionKey = new ArrayList<>();
    List<String> clustering = new ArrayList<>();
    int keys = 0;
    for (CqlParser.TableElementContext element : tree.tableElement()) {
      if (element instanceof CqlParser.ColumnElementContext column) {
        columns.add(column(column.columnDefinition()));
        if (column.PRIMARY() != null) {
          keys++;
          partitionKey.add(columns.getLast().name());
        }
      } else if (element instanceof CqlParser.PrimaryKeyElementContext key) {
        keys++;
        partitionKey.addAll(TermBuilder.names(key.partitionKey().identifier()));
        clustering.addAll(TermBuilder.names(key.identifier()));
      }
    }
    List<Ordering> order = new ArrayList<>();
    List<CqlParser.PropertyContext> plain = new ArrayList<>();
    boolean compact = false;
    for (CqlParser.TablePropertyContext property : tree.tableProperty()) {
      if (property instanceof CqlParser.ClusteringOrderPropertyContext clusteringOrder) {
        clusteringOrder.ordering().forEach(ordering -> order.add(clusteringOrder(ordering)));
      } else if (property instanceof CqlParser.PlainPropertyContext plainProperty) {
        plain.add(plainProperty.property());
      } else {
        compact = true;
      }
    }
    return new ParsedStatement.CreateTable(
        table(tree.name),
        tree.ifNotExists() != null,
        List.copyOf(columns),
        keys,
        List.copyOf(partitionKey),
        List.copyOf(clustering),
        List.copyOf(order),
        compact,
        properties(plain));
  }

  private static Set<Annotations.Kind> copiedAnnotations(List<CqlParser.LikeOptionContext> trees) {
    Set<Annotations.Kind> kinds = EnumSet.noneOf(Annotations.Kind.class);
    for (CqlParser.LikeOptionContext option : trees) {
      if (option.COMMENTS() != null) {
        kinds.add(Annotations.Kind.COMMENT);
      } else if (option.LABELS() != null) {
        kinds.add(Annotations.Kind.SECURITY_LABEL);
      }
    }
    return kinds;
  }

  private ColumnDefinition column(CqlParser.ColumnDefinitionContext tree) {
    List<Constraint> constraints = new ArrayList<>(constraints(tree.check()));
    if (tree.NULL() != null) {
      constraints.add(Constraint.NOT_NULL);
    }
    return new ColumnDefinition(
        TermBuilder.name(tree.identifier()),
        type(tree.type()),
        tree.STATIC() != null,
        terms.mask(tree.mask()),
        List.copyOf(constraints));
  }

  private static List<Constraint> constraints(CqlParser.@Nullable CheckContext tree) {
    return tree == null
        ? List.of()
        : tree.constraint().stream().map(StatementBuilder::constraint).toList();
  }

  private static Constraint constraint(CqlParser.ConstraintContext tree) {
    if (tree.NOT() != null) {
      return Constraint.NOT_NULL;
    }
    boolean compares = tree.comparison() != null;
    return new Constraint(
        TermBuilder.name(tree.identifier()),
        tree.call != null,
        compares ? TermBuilder.operator(tree.comparison()) : null,
        compares ? TermBuilder.literal(tree.literalTerm()) : null);
  }

  private static ParsedStatement annotate(CqlParser.AnnotateStatementContext tree) {
    String name = tree.identifier() == null ? "" : TermBuilder.name(tree.identifier());
    boolean isOfKeyspace = tree.KEYSPACE() != null;
    return new ParsedStatement.Annotate(
        tree.COMMENT() != null ? Annotations.Kind.COMMENT : Annotations.Kind.SECURITY_LABEL,
        tree.COLUMNFAMILY() != null
            ? Annotations.Target.TABLE
            : Annotations.Target.valueOf(tree.target.getText().toUpperCase(Locale.ROOT)),
        isOfKeyspace ? new QualifiedName(name, "") : table(tree.tableName()),
        isOfKeyspace ? "" : name,
        tree.STRING() == null ? null : TermBuilder.unquoted(tree.STRING().getText()),
        tree.provider != null);
  }

  private ParsedStatement createView(CqlParser.CreateViewStatementContext tree) {
    List<Selector> selectors = new SelectorBuilder(terms).selection(tree.selection());
    List<Ordering> order = new ArrayList<>();
    List<CqlParser.PropertyContext> plain = new ArrayList<>();
    for (CqlParser.TablePropertyContext property : tree.tableProperty()) {
      if (property instanceof CqlParser.ClusteringOrderPropertyContext clusteringOrder) {
        clusteringOrder.ordering().forEach(ordering -> order.add(clusteringOrder(ordering)));
      } else if (property instanceof CqlParser.PlainPropertyContext plainProperty) {
        plain.add(plainProperty.property());
      } else {
        throw new SyntaxException("A materialized view cannot have COMPACT STORAGE");
      }
    }
    return new ParsedStatement.CreateView(
        table(tree.name),
        tree.ifNotExists() != null,
        selectors,
        table(tree.source),
        where(tree.whereClause()),
        TermBuilder.names(tree.partitionKey().identifier()),
        TermBuilder.names(tree.identifier()),
        List.copyOf(order),
        properties(plain));
  }

  private static Ordering clusteringOrder(CqlParser.OrderingContext tree) {
    if (tree.ASC() == null && tree.DESC() == null) {
      throw new SyntaxException("CLUSTERING ORDER needs ASC or DESC after " + tree.getText());
    }
    if (tree.ANN() != null) {
      throw new SyntaxException("A clustering order cannot have ANN OF");
    }
    return new Ordering(TermBuilder.name(tree.identifier()), tree.DESC() != null, null);
  }

  /** Returns the text of a column's type, after checking the number of its arguments. */
  private static String type(CqlParser.TypeContext tree) {
    if (tree.FROZEN() != null && TermBuilder.isNative(type(tree.type()))) {
      throw new SyntaxException(
          "frozen<> is only allowed on collections, tuples, and user-defined types (got "
              + tree.type().getText()
              + ")");
    }
    int arguments = tree.typeArgument().size();
    boolean fits =
        switch (tree.getStart().getText().toLowerCase(Locale.ROOT)) {
          case "list", "set" -> arguments == 1;
          case "map", "vector" -> arguments == 2;
          case "tuple" -> true;
          default -> false;
        };
    if (arguments > 0 && !fits) {
      throw new SyntaxException("Wrong number of arguments in type " + tree.getText());
    }
    tree.typeArgument().stream()
        .filter(each -> each.type() != null)
        .forEach(each -> type(each.type()));
    return TermBuilder.text(tree);
  }

  private ParsedStatement alterTable(CqlParser.AlterTableStatementContext tree) {
    boolean ifColumnExists =
        tree.ifExists().size() > 1
            || (tree.ifExists().size() == 1
                && tree.ifExists(0).getStart().getTokenIndex()
                    > tree.tableName().getStart().getTokenIndex());
    boolean ifTableExists = tree.ifExists().size() > (ifColumnExists ? 1 : 0);
    ParsedStatement.TableChange change;
    if (tree.ADD() != null) {
      change =
          new ParsedStatement.AddColumns(
              tree.ifNotExists() != null,
              tree.columnDefinition().stream().map(this::column).toList());
    } else if (tree.check() != null || tree.CHECK() != null) {
      change =
          new ParsedStatement.CheckColumn(
              ifColumnExists, TermBuilder.name(tree.altered), constraints(tree.check()));
    } else if (tree.altered != null) {
      String column = TermBuilder.name(tree.altered);
      if (tree.TYPE() != null) {
        type(tree.type());
      }
      change =
          tree.TYPE() != null
              ? new ParsedStatement.AlterColumnType(column)
              : new ParsedStatement.MaskColumn(ifColumnExists, column, terms.mask(tree.mask()));
    } else if (tree.DROP() != null) {
      Long timestampMicros =
          tree.INTEGER() == null ? null : timestampMicros(tree.INTEGER().getText());
      change =
          new ParsedStatement.DropColumns(
              ifColumnExists, TermBuilder.names(tree.drop), timestampMicros);
    } else if (tree.RENAME() != null) {
      change = new ParsedStatement.RenameColumns(ifColumnExists, renamings(tree.renaming()));
    } else {
      change = new ParsedStatement.SetOptions(properties(tree.properties().property()));
    }
    return new ParsedStatement.AlterTable(table(tree.tableName()), ifTableExists, change);
  }

  private static long timestampMicros(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new SyntaxException("Timestamp " + text + " is out of range");
    }
  }

  private static List<ParsedStatement.Renaming> renamings(List<CqlParser.RenamingContext> trees) {
    return trees.stream()
        .map(tree ->
            new ParsedStatement.Renaming(TermBuilder.name(tree.from), TermBuilder.name(tree.to)))
        .toList();
  }

  private static ColumnDefinition field(CqlParser.FieldDefinitionContext tree) {
    return new ColumnDefinition(
        TermBuilder.name(tree.identifier()), type(tree.type()), false, null, List.of());
  }

  private static ParsedStatement createType(CqlParser.CreateTypeStatementContext tree) {
    String name = tree.tableName().name.getText();
    if (TermBuilder.isNative(name)
        || name.matches("(?i)byte|complex|enum|interval|macaddr|bitstring")) {
      throw new SyntaxException("Invalid (reserved) user type name " + name);
    }
    return new ParsedStatement.CreateType(
        table(tree.tableName()),
        tree.ifNotExists() != null,
        tree.fieldDefinition().stream().map(StatementBuilder::field).toList());
  }

  private static ParsedStatement alterType(CqlParser.AlterTypeStatementContext tree) {
    boolean ifExists =
        !tree.ifExists().isEmpty()
            && tree.ifExists(0).getStart().getTokenIndex()
                < tree.tableName().getStart().getTokenIndex();
    ParsedStatement.TypeChange change;
    if (tree.ADD() != null) {
      change =
          new ParsedStatement.AddField(tree.ifNotExists() != null, field(tree.fieldDefinition()));
    } else if (tree.RENAME() != null) {
      change =
          new ParsedStatement.RenameFields(
              tree.ifExists().size() > (ifExists ? 1 : 0), renamings(tree.renaming()));
    } else {
      type(tree.type());
      change = new ParsedStatement.AlterFieldType(TermBuilder.name(tree.identifier()));
    }
    return new ParsedStatement.AlterType(table(tree.tableName()), ifExists, change);
  }

  // ---- DESCRIBE, unsupported statements

  private static Describe describe(CqlParser.DescribeStatementContext tree) {
    Describe.Subject subject;
    if (tree.SCHEMA() != null) {
      subject = tree.FULL() != null ? Describe.Subject.FULL_SCHEMA : Describe.Subject.SCHEMA;
    } else if (tree.CLUSTER() != null) {
      subject = Describe.Subject.CLUSTER;
    } else if (tree.KEYSPACES() != null) {
      subject = Describe.Subject.KEYSPACES;
    } else if (tree.TABLES() != null || tree.COLUMNFAMILIES() != null) {
      subject = Describe.Subject.TABLES;
    } else if (tree.TYPES() != null) {
      subject = Describe.Subject.TYPES;
    } else if (tree.FUNCTIONS() != null) {
      subject = Describe.Subject.FUNCTIONS;
    } else if (tree.AGGREGATES() != null) {
      subject = Describe.Subject.AGGREGATES;
    } else if (tree.KEYSPACE() != null) {
      subject = tree.ONLY() != null ? Describe.Subject.ONLY_KEYSPACE : Describe.Subject.KEYSPACE;
      return new Describe(
          subject,
          tree.identifier() == null
              ? null
              : new QualifiedName(null, TermBuilder.name(tree.identifier())),
          tree.INTERNALS() != null);
    } else if (tree.TABLE() != null || tree.COLUMNFAMILY() != null) {
      subject = Describe.Subject.TABLE;
    } else if (tree.TYPE() != null) {
      subject = Describe.Subject.TYPE;
    } else if (tree.INDEX() != null) {
      subject = Describe.Subject.INDEX;
    } else if (tree.VIEW() != null) {
      subject = Describe.Subject.MATERIALIZED_VIEW;
    } else if (tree.FUNCTION() != null) {
      subject = Describe.Subject.FUNCTION;
    } else if (tree.AGGREGATE() != null) {
      subject = Describe.Subject.AGGREGATE;
    } else {
      subject = Describe.Subject.ANY;
    }
    return new Describe(
        subject,
        tree.tableName() == null ? null : table(tree.tableName()),
        tree.INTERNALS() != null);
  }

  private static ParsedStatement dropUnsupported(CqlParser.DropUnsupportedStatementContext tree) {
    String kind;
    if (tree.TRIGGER() != null) {
      kind = "Trigger '" + TermBuilder.name(tree.identifier()) + "' on";
    } else {
      kind = tree.FUNCTION() != null ? "Function" : "Aggregate";
    }
    List<String> types = tree.type().stream().map(StatementBuilder::type).toList();
    return new ParsedStatement.DropUnsupported(
        kind,
        table(tree.tableName()),
        tree.signature == null ? "" : "(" + String.join(", ", types) + ")",
        tree.ifExists() != null);
  }

  /** Returns the words that name the statement, such as {@code CREATE TRIGGER}. */
  private static ParsedStatement unsupported(CqlParser.UnsupportedStatementContext tree) {
    if (tree.STORAGE() != null) {
      return new ParsedStatement.Unsupported(
          "DROP COMPACT STORAGE", "All tables are ordinary tables, so leave this statement out");
    }
    StringBuilder words = new StringBuilder();
    for (int i = 0; i < tree.getChildCount(); i++) {
      if (tree.getChild(i) instanceof CqlParser.AnythingContext) {
        break;
      }
      String word = tree.getChild(i).getText().toUpperCase(Locale.ROOT);
      words.append(words.isEmpty() ? "" : " ").append(word);
    }
    return new ParsedStatement.Unsupported(
        words.toString(),
        tree.TRIGGER() != null
            ? "Write the further rows in the same batch or transaction"
            : "Use the built-in functions, or compute in the application");
  }
}
