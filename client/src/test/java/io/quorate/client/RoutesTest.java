package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.quorate.client.TokenMap.Node;
import io.quorate.client.TokenMap.Replication;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType.Scalar;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RoutesTest {
  private final MultiThreadIoEventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Map<InetSocketAddress, NodePool> pools = new HashMap<>();
  private final Routes routes = new Routes(topology(), "dc1", pools);

  /** Four nodes, each with one token, and one in another data centre. A row has three replicas. */
  private TokenMap topology() {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      InetSocketAddress address = InetSocketAddress.createUnresolved("n" + i, 9042);
      pools.put(address, pool(address));
      nodes.add(new Node("n" + i, address, "dc1", "r1", List.of(i * (1L << 61) - (1L << 62))));
    }
    InetSocketAddress far = InetSocketAddress.createUnresolved("far", 9042);
    pools.put(far, pool(far));
    nodes.add(new Node("far", far, "dc2", "r1", List.of()));
    return new TokenMap(nodes, Map.of("ks", new Replication(3, true)));
  }

  private NodePool pool(InetSocketAddress address) {
    SessionConfig config = Session.builder().contactPoint(address).config();
    return new NodePool(loops, address, config, new NoObserver());
  }

  private static final class NoObserver implements NodePool.Observer {
    @Override
    public String sharedName() {
      return null;
    }

    @Override
    public String refusal(InetSocketAddress address, AnsweringNode told) {
      return null;
    }

    @Override
    public boolean wantsWarnings() {
      return false;
    }

    @Override
    public void opened(Connection connection) {}

    @Override
    public void closed(Connection connection) {}

    @Override
    public void retired(Connection connection) {}

    @Override
    public void event(InetSocketAddress from, Response.Event event) {}
  }

  @AfterEach
  void stop() {
    loops.shutdownGracefully();
  }

  private Set<InetSocketAddress> firstNodes(boolean isConditional) {
    PreparedStatement update =
        new PreparedStatement(
            "UPDATE",
            null,
            new Response.Prepared(
                new Md5(1, 2),
                new ResultMetadata(List.of(ScriptedCluster.column("k", Scalar.INT))),
                List.of(0),
                ResultMetadata.EMPTY,
                isConditional),
            Codecs.BUILT_IN);
    return IntStream.range(0, 12)
        .mapToObj(turn -> routes.of(update.bind(7), false, turn).next().address())
        .collect(Collectors.toSet());
  }

  @Test
  void statementsAreSpreadOverTheReplicas() {
    assertThat(firstNodes(false)).hasSize(3);
  }

  /** Any other replica would have to forward them to the first one, which decides them. */
  @Test
  void conditionalStatementsGoToTheFirstLiveReplica() {
    Set<InetSocketAddress> first = firstNodes(true);
    assertThat(first).hasSize(1);
    pools.values().stream().filter(pool -> first.contains(pool.address())).forEach(NodePool::down);
    assertThat(firstNodes(true)).hasSize(1).doesNotContainAnyElementsOf(first);
  }

  private static void silence(NodePool pool) {
    SilenceWatch watch = new SilenceWatch();
    watch.sent(0);
    watch.nextCheckNanos(0);
    watch.check(0, true);
    assertThat(watch.check(0, true)).isEqualTo(SilenceWatch.Finding.SILENT);
    pool.silent(watch);
  }

  /** The cursor of a change feed works only in its own data centre. */
  @Test
  void aLocalStatementNeverGoesToTheOtherDataCentre() {
    pools.values().forEach(NodePool::down);
    List<String> order = new ArrayList<>();
    routes
        .of(Statement.of("SELECT v FROM t"), true, 0)
        .forEachRemaining(pool -> order.add(pool.address().getHostString()));
    assertThat(order).containsExactlyInAnyOrder("n0", "n1", "n2", "n3");
  }

  /** With a level like LOCAL_QUORUM, the other data centre would answer for itself. */
  @Test
  void silentNodesComeBeforeTheOtherDataCentre() {
    pools.values().stream()
        .filter(pool -> !pool.address().getHostString().equals("far"))
        .limit(4)
        .forEach(RoutesTest::silence);
    Routes.Route route = routes.of(Statement.of("SELECT v FROM t"), false, 0);
    List<String> order = new ArrayList<>();
    while (route.hasNext()) {
      assertThat(route.nextNearby() == null).isEqualTo(order.size() == 4);
      order.add(route.next().address().getHostString());
    }
    assertThat(order).hasSize(5).endsWith("far");
  }

  /** The other data centres report all nodes of one that is cut off. */
  @Test
  void aSilentNodeComesLastAmongTheNodesThatAreReportedAsDown() {
    pools.values().forEach(NodePool::down);
    silence(routes.localNodes().get(0));
    List<String> order = new ArrayList<>();
    routes
        .of(Statement.of("SELECT v FROM t"), true, 0)
        .forEachRemaining(pool -> order.add(pool.address().getHostString()));
    assertThat(order).containsExactly("n1", "n2", "n3", "n0");
  }
}
