package io.quorate.cql.parser;

import io.quorate.cql.parser.ParsedStatement.Password;
import io.quorate.cql.parser.ParsedStatement.RoleOptions;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Converts the parse tree of a statement about roles or permissions. Stateless. */
final class RoleStatementBuilder {
  private RoleStatementBuilder() {}

  static ParsedStatement statement(CqlParser.RoleStatementContext tree) {
    return switch (tree) {
      case CqlParser.CreateRoleContext create ->
          new ParsedStatement.CreateRole(
              name(create.roleName()), create.ifNotExists() != null, options(create.roleOption()));
      case CqlParser.AlterRoleContext alter ->
          new ParsedStatement.AlterRole(
              name(alter.roleName()), alter.ifExists() != null, options(alter.roleOption()));
      case CqlParser.CreateUserContext create ->
          new ParsedStatement.CreateRole(
              name(create.userName()),
              create.ifNotExists() != null,
              options(create.userOptions(), true));
      case CqlParser.AlterUserContext alter ->
          new ParsedStatement.AlterRole(
              name(alter.userName()), alter.ifExists() != null, options(alter.userOptions(), null));
      case CqlParser.DropRoleContext drop ->
          new ParsedStatement.DropRole(name(drop.roleName()), drop.ifExists() != null);
      case CqlParser.DropUserContext drop ->
          new ParsedStatement.DropRole(name(drop.userName()), drop.ifExists() != null);
      case CqlParser.GrantRoleContext grant ->
          new ParsedStatement.GrantRole(
              grant.GRANT() != null, name(grant.role), name(grant.grantee));
      case CqlParser.GrantPermissionsContext grant -> grant(grant);
      case CqlParser.AddIdentityContext add ->
          new ParsedStatement.AddIdentity(
              text(add.STRING()), name(add.userName()), add.ifNotExists() != null);
      case CqlParser.DropIdentityContext drop ->
          new ParsedStatement.DropIdentity(text(drop.STRING()), drop.ifExists() != null);
      case CqlParser.ListRolesContext list ->
          new ParsedStatement.ListRoles(
              list.roleName() == null ? null : name(list.roleName()), list.NORECURSIVE() == null);
      case CqlParser.ListUsersContext list -> new ParsedStatement.ListUsers();
      case CqlParser.ListSuperusersContext list -> new ParsedStatement.ListSuperusers();
      case CqlParser.ListPermissionsContext list ->
          new ParsedStatement.ListPermissions(
              permissions(list.permissions()),
              list.resource() == null ? null : resource(list.resource()),
              list.roleName() == null ? null : name(list.roleName()),
              list.NORECURSIVE() == null);
      default -> throw new IllegalStateException("unknown statement about roles");
    };
  }

  private static String text(TerminalNode string) {
    return TermBuilder.unquoted(string.getText());
  }

  private static String name(CqlParser.RoleNameContext tree) {
    return tree.STRING() != null ? text(tree.STRING()) : TermBuilder.name(tree.identifier());
  }

  /** As in Cassandra, the name of a user keeps its upper-case letters, also without quotes. */
  private static String name(CqlParser.UserNameContext tree) {
    return tree.STRING() != null ? text(tree.STRING()) : tree.getText();
  }

  private static RoleOptions options(CqlParser.UserOptionsContext tree, @Nullable Boolean login) {
    Boolean superuser = tree.status == null ? null : tree.SUPERUSER() != null;
    Password password = null;
    if (tree.GENERATED() != null) {
      password = new Password(Password.Form.GENERATED, "");
    } else if (tree.STRING() != null) {
      password = password(tree.HASHED() != null, tree.STRING());
    }
    return new RoleOptions(password, null, login, superuser, null, null, null);
  }

  private static Password password(boolean isHashed, TerminalNode string) {
    return new Password(isHashed ? Password.Form.HASHED : Password.Form.PLAIN, text(string));
  }

  private static RoleOptions options(List<CqlParser.RoleOptionContext> trees) {
    Password password = null;
    Boolean hasToken = null;
    Boolean login = null;
    Boolean superuser = null;
    Map<String, String> limits = null;
    List<String> datacenters = null;
    List<String> networks = null;
    for (CqlParser.RoleOptionContext option : trees) {
      if (option.PASSWORD() != null) {
        Password given =
            option.GENERATED() != null
                ? new Password(Password.Form.GENERATED, "")
                : password(option.HASHED() != null, option.STRING());
        password = once("PASSWORD", password, given);
      } else if (option.TOKEN() != null) {
        hasToken = once("TOKEN", hasToken, option.GENERATED() != null);
      } else if (option.LOGIN() != null) {
        login = once("LOGIN", login, Boolean.parseBoolean(option.BOOLEAN().getText()));
      } else if (option.SUPERUSER() != null) {
        superuser = once("SUPERUSER", superuser, Boolean.parseBoolean(option.BOOLEAN().getText()));
      } else if (option.OPTIONS() != null) {
        limits = once("OPTIONS", limits, StatementBuilder.map(option.mapLiteral()));
      } else if (option.DATACENTERS() != null) {
        datacenters = once("DATACENTERS", datacenters, texts(option.strings()));
      } else {
        networks = once("CIDRS", networks, texts(option.strings()));
      }
    }
    return new RoleOptions(password, hasToken, login, superuser, limits, datacenters, networks);
  }

  private static <T> T once(String option, @Nullable T before, T value) {
    if (before != null) {
      throw new SyntaxException("Multiple definitions for property '" + option + "'");
    }
    return value;
  }

  private static List<String> texts(CqlParser.@Nullable StringsContext tree) {
    return tree == null
        ? List.of()
        : tree.STRING().stream().map(RoleStatementBuilder::text).toList();
  }

  private static ParsedStatement grant(CqlParser.GrantPermissionsContext tree) {
    Resource resource = resource(tree.resource());
    Set<Permission> permissions = permissions(tree.permissions());
    permissions.retainAll(resource.applicable());
    if (permissions.isEmpty()) {
      throw new SyntaxException(
          "This resource does not support any of the requested permissions. It supports "
              + resource.applicable());
    }
    return new ParsedStatement.GrantPermissions(
        tree.GRANT() != null,
        permissions,
        tree.permissions().ALL() != null,
        resource,
        name(tree.roleName()));
  }

  private static Set<Permission> permissions(CqlParser.PermissionsContext tree) {
    Set<Permission> named = EnumSet.noneOf(Permission.class);
    for (CqlParser.PermissionContext permission : tree.permission()) {
      named.add(Permission.valueOf(permission.getText().toUpperCase(Locale.ROOT)));
    }
    return tree.ALL() != null ? EnumSet.allOf(Permission.class) : named;
  }

  private static Resource resource(CqlParser.ResourceContext tree) {
    if (tree.FUNCTION() != null || tree.FUNCTIONS() != null) {
      throw new SyntaxException(
          "User-defined functions are not planned, and built-in functions need no permission");
    }
    if (tree.MBEAN() != null || tree.MBEANS() != null) {
      throw new SyntaxException(
          "Quorate has no JMX. For nodetool and the console, grant SELECT or MODIFY ON ALL NODES");
    }
    if (tree.tableName() != null) {
      QualifiedName table = StatementBuilder.table(tree.tableName());
      return Resource.table(table.keyspace() == null ? "" : table.keyspace(), table.name());
    }
    if (tree.identifier() != null) {
      String keyspace = TermBuilder.name(tree.identifier());
      return tree.TABLES() != null ? Resource.allTables(keyspace) : Resource.keyspace(keyspace);
    }
    if (tree.roleName() != null) {
      return Resource.role(name(tree.roleName()));
    }
    if (tree.KEYSPACES() != null) {
      return Resource.ALL_KEYSPACES;
    }
    return tree.ROLES() != null ? Resource.ALL_ROLES : Resource.ALL_NODES;
  }
}
