package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.ChangeRoles;
import io.quorate.metadata.MetadataChange.CreateAs;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Cidr;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleLimits;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a role keeps a right that it has lost, or loses one in a restart. */
class RolesTest {
  private static final Role ANNA =
      Role.named(new UUID(0, 1), "anna")
          .withStatus(true, false)
          .with(new Credentials("hash", "token", new TreeSet<>(Set.of("spiffe://a", "b"))))
          .with(
              new RoleLimits(
                  List.of("east"),
                  List.of(Cidr.parse("10.1.0.0/17"), Cidr.parse("2001:db8::/32")),
                  1_000,
                  2,
                  3,
                  true))
          .withMembership("staff", true)
          .withPermissionsOn(Resource.ALL_NODES, Set.of(Permission.SELECT));

  private static final KeyspaceMetadata SHOP =
      new KeyspaceMetadata("shop", new Replication.Simple(1), true);

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  RolesTest() {
    change(store(ANNA));
  }

  private ChangeRoles store(Role role) {
    return new ChangeRoles(metadata.epoch(), List.of(role), new TreeSet<>());
  }

  /** Applies a change through its encoding, and continues from the encoded snapshot. */
  private void change(MetadataChange change) {
    MetadataChange decoded = MetadataCodec.decodeChange(MetadataCodec.encode(change));
    assertThat(decoded).isEqualTo(change);
    ClusterMetadata next =
        ((ChangeOutcome.Applied) MetadataRules.apply(metadata, decoded)).metadata();
    metadata = MetadataCodec.decode(MetadataCodec.encode(next));
    assertThat(metadata.roles().all()).containsExactlyElementsOf(next.roles().all());
    assertThat(metadata.keyspaces()).containsExactlyElementsOf(next.keyspaces());
  }

  /** Each role of a chain inherits from all earlier ones, so their accesses add up to a square. */
  @Test
  @Tag("soak")
  void theRememberedAccessesAreBounded() {
    Roles roles = Roles.NONE.with(ANNA, 1);
    for (int i = 0; i < 1_000; i++) {
      roles =
          roles.with(Role.named(new UUID(1, i), "r" + i).withMembership("r" + (i - 1), true), 1);
    }
    Access first = roles.access(ANNA);
    assertThat(roles.access(ANNA)).isSameAs(first);
    roles.all().forEach(roles::access);
    Access second = roles.access(ANNA);
    assertThat(second).as("after half a million inherited roles").isNotSameAs(first);

    for (int table = 0; table < 500_000; table++) {
      second.hasOnTable(Permission.SELECT, new UUID(2, table), "shop", "orders");
    }
    assertThat(roles.access(ANNA)).as("after as many tables").isNotSameAs(second);
    assertThat(second.has(Permission.SELECT, Resource.ALL_NODES)).isTrue();
  }

  private Role anna() {
    return Objects.requireNonNull(metadata.roles().named("anna"));
  }

  @Test
  void theCreatorsPermissionsEndWithTheKeyspace() {
    ColumnMask mask =
        new ColumnMask(
            "mask_inner",
            List.of(ColumnMask.Argument.of(new byte[4]), ColumnMask.Argument.of(null)));
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.TEXT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0)
            .withMask(mask);
    TableMetadata table =
        new TableMetadata(
            new UUID(1, 1), "shop", "t", List.of(key), List.of(), 1, TableOptions.DEFAULT);
    change(new CreateAs("anna", new MetadataChange.CreateKeyspace(SHOP, false)));
    change(new CreateAs("anna", new MetadataChange.CreateTable(table, false)));
    assertThat(anna().permissions())
        .containsKeys(Resource.keyspace("shop"), Resource.table("shop", "t"));

    change(new MetadataChange.DropKeyspace("shop", false));
    assertThat(anna()).isEqualTo(ANNA);
  }

  @Test
  void theRingChecksTheRequesterOfAChange() {
    Role creator = ANNA.withPermissionsOn(Resource.ALL_KEYSPACES, Set.of(Permission.CREATE));
    Requester anna =
        Roles.NONE
            .with(creator, 1)
            .access(creator)
            .requester(List.of(new Requester.Need(Permission.CREATE, Resource.ALL_KEYSPACES)));
    MetadataChange create =
        new MetadataChange.Requested(anna, new MetadataChange.CreateKeyspace(SHOP, false));
    Function<Role, ChangeOutcome> outcomeWith =
        role -> {
          change(new MetadataChange.ChangeRoles(metadata.epoch(), List.of(role), new TreeSet<>()));
          return MetadataRules.apply(metadata, create);
        };

    assertThat(outcomeWith.apply(ANNA.withPermissionsOn(Resource.ALL_KEYSPACES, Set.of())))
        .asString()
        .contains("User anna has no CREATE permission");
    for (Role other :
        List.of(
            creator.withStatus(false, false),
            creator.with(creator.credentials().withPasswordHash("new")),
            creator.with(creator.credentials().withTokenHash("")),
            creator.with(creator.credentials().withIdentities(new TreeSet<>())),
            creator.with(RoleLimits.NONE),
            Role.named(new UUID(0, 2), "anna").withStatus(true, true))) {
      assertThat(outcomeWith.apply(other)).asString().contains("login of role anna has changed");
    }
    // A further permission is no reason to refuse.
    Role richer = creator.withPermissionsOn(Resource.ALL_NODES, Set.of(Permission.SELECT));
    assertThat(outcomeWith.apply(richer)).isInstanceOf(ChangeOutcome.Applied.class);
    change(create);
    assertThat(anna.loginDigest())
        .as("the value in the logs of clusters")
        .hasToString("fe281928-e209-3b82-aeae-a3562487d1af");
  }

  @Test
  void aChangeThatWasAuthorizedByOutdatedRolesOrSchemaConflicts() {
    ChangeRoles late = store(ANNA.withStatus(true, true));
    change(store(ANNA.withStatus(false, false)));
    assertThat(MetadataRules.apply(metadata, late)).isInstanceOf(ChangeOutcome.Conflict.class);

    late = store(ANNA);
    change(new MetadataChange.CreateKeyspace(SHOP, false));
    assertThat(MetadataRules.apply(metadata, late)).isInstanceOf(ChangeOutcome.Conflict.class);
  }

  @Test
  void aTruncatedChangeIsRefused() {
    byte[] bytes = MetadataCodec.encode(store(ANNA));
    for (int length = 0; length < bytes.length; length++) {
      byte[] truncated = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> MetadataCodec.decodeChange(truncated))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static Login login(String address, String datacenter) {
    return new Login(ANNA, "", InetAddress.ofLiteral(address), datacenter, new RoleUsage(0));
  }

  @Test
  void aLoginIsValidOnlyFromTheNetworksAndInTheDataCentresOfItsRole() {
    assertThat(List.of("10.1.0.0", "10.1.127.255", "::ffff:10.1.0.1", "2001:db8:ffff::1"))
        .allMatch(address -> login(address, "east").refusal(metadata.roles()) == null);
    assertThat(List.of("10.1.128.0", "10.0.255.255", "2001:db9::1", "::a01:1"))
        .noneMatch(address -> login(address, "east").refusal(metadata.roles()) == null);
    assertThat(login("10.1.0.1", "west").refusal(metadata.roles())).contains("datacenter (west)");
  }

  @Test
  void aLoginDoesNotPassToANewRoleWithTheSameName() {
    change(store(Role.named(new UUID(0, 2), "anna").withStatus(true, true)));
    assertThat(login("10.1.0.1", "east").refusal(metadata.roles())).isNotNull();
  }

  @Test
  void aRoleGetsItsRateAndOneSecondsWorthAtOnce() {
    RoleUsage usage = new RoleUsage(0);
    long hourNanos = 3_600_000_000_000L;
    assertThat(IntStream.range(0, 500).filter(i -> usage.takeRequest(100, hourNanos))).hasSize(100);
    assertThat(
            IntStream.rangeClosed(1, 10_000)
                .filter(millis -> usage.takeRequest(100, hourNanos + millis * 1_000_000L)))
        .hasSize(1_000);
  }
}
