package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.health.Peers;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.Messaging;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.WorkloadId;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an address that has only gossiped exhausts the memory of a node, or the clients
 * of an older node wait behind background work.
 */
class InternodeTest {
  private static final int REQUEST = 1;
  private static final int TO_RELAY = 4;
  private static final int RELAYED = 5;
  private static final NodeAddress MEMBER = NodeAddress.anyAt(new Endpoint("a", 7000));
  private static final NodeAddress SECOND = NodeAddress.anyAt(new Endpoint("b", 7000));
  private static final NodeAddress THIRD = NodeAddress.anyAt(new Endpoint("c", 7000));
  private static final NodeAddress STRANGER = NodeAddress.anyAt(new Endpoint("stranger", 7000));

  private final List<Sent> sent = new ArrayList<>();
  private final List<Internode.Reply> handled = new ArrayList<>();
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Environment host = world.addHost("n", 1).boot();
  private final Internode internode;
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  private record Sent(NodeAddress to, Traffic traffic, ByteBuf message) {}

  private final class RecordedMessaging implements Messaging {
    @Override
    public void start(Identity identity, Receiver receiver) {}

    @Override
    public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
      sent.add(new Sent(to, traffic, message));
    }

    @Override
    public long dropped() {
      return 0;
    }

    @Override
    public void stop() {}
  }

  InternodeTest() {
    internode =
        new Internode(
            new Environment(
                host.clock(),
                host.shards(),
                host.background(),
                new RecordedMessaging(),
                host.network(),
                host.files(),
                host.random()),
            new UUID(1, 1),
            () -> metadata,
            address -> true,
            address -> !address.equals(STRANGER));
    for (Verb verb : List.of(Verb.MUTATION, Verb.READ)) {
      internode.onRequest(
          verb, Internode.EMPTY, (from, epoch, deadline, request, reply) -> handled.add(reply));
    }
  }

  @AfterEach
  void release() {
    sent.forEach(each -> each.message().release());
  }

  private static ByteBuf request(int kind, Verb verb, long id) {
    return Unpooled.buffer()
        .writeByte(kind)
        .writeByte(verb.code())
        .writeLong(id)
        .writeLong(0)
        .writeInt(1_000);
  }

  private static ByteBuf withAddress(ByteBuf message, NodeAddress address) {
    byte[] host = address.host().getBytes(StandardCharsets.UTF_8);
    return message.writeByte(host.length).writeBytes(host).writeShort(address.endpoint().port());
  }

  private static ByteBuf toRelay(Verb verb, NodeAddress... others) {
    ByteBuf message = request(TO_RELAY, verb, 0).writeByte(others.length);
    List.of(others).forEach(other -> withAddress(message, other));
    return message.writeZero(10_000);
  }

  private void receive(NodeAddress from, ByteBuf message) {
    internode.receiver().receive(from, message);
  }

  @Test
  void onlyWritesOfMembersAreRelayedAndOnlyToMembers() {
    receive(STRANGER, toRelay(Verb.MUTATION, SECOND));
    receive(MEMBER, toRelay(Verb.READ, SECOND));
    receive(MEMBER, toRelay(Verb.MUTATION, STRANGER, THIRD, THIRD));

    assertThat(sent).extracting(Sent::to).containsExactly(THIRD);
    assertThat(handled).hasSize(3);
  }

  @Test
  void anAnswerCountsOnlyForTheHostIdThatWasAsked() {
    NodeAddress asked = new NodeAddress(new UUID(2, 2), MEMBER.endpoint());
    List<Done> answers = new ArrayList<>();
    long deadline = host.clock().nanos() + 1_000_000_000;
    internode.ask(asked, Verb.READ, deadline, Internode.EMPTY, Callback.of(answers::add, _ -> {}));
    long id = sent.getFirst().message().getLong(2);
    ByteBuf answer = Unpooled.buffer().writeByte(2).writeByte(0).writeLong(id).writeLong(0);

    receive(new NodeAddress(new UUID(3, 3), MEMBER.endpoint()), answer.copy());
    receive(SECOND, answer.copy());
    world.runFor(10_000_000);
    assertThat(answers).isEmpty();

    receive(new NodeAddress(asked.hostId(), SECOND.endpoint()), answer);
    world.runFor(10_000_000);
    assertThat(answers).hasSize(1);
  }

  @Test
  void onlyAMemberIsARelay() {
    receive(STRANGER, withAddress(request(RELAYED, Verb.MUTATION, 0), MEMBER));
    assertThat(handled).isEmpty();

    receive(SECOND, withAddress(request(RELAYED, Verb.MUTATION, 0), MEMBER));
    assertThat(handled).hasSize(1);
  }

  @Test
  void relayedRequestsShareTheirPayload() {
    receive(MEMBER, toRelay(Verb.MUTATION, SECOND, THIRD));
    ByteBuf first = sent.getFirst().message();
    first.setByte(first.writerIndex() - 1, 7);

    assertThat(ByteBufUtil.getBytes(sent.getLast().message())).endsWith(0, 7);
  }

  private static ByteBuf packed(int payloadBytes) {
    return PackedMessages.pack(request(REQUEST, Verb.MUTATION, 0).writeZero(payloadBytes));
  }

  @Test
  void onlyMembersSendLargePackedMessages() {
    receive(STRANGER, packed(1 << 20));
    receive(STRANGER, packed(1_000));
    receive(MEMBER, packed(2 << 20));

    assertThat(handled).extracting(Internode.Reply::requestBytes).containsExactly(1_000, 2 << 20);
  }

  @Test
  void theHighestBitOfAnIdMarksBackgroundWork() {
    receive(MEMBER, request(REQUEST, Verb.READ, Long.MIN_VALUE));
    handled.getFirst().ok();

    assertThat(sent).extracting(Sent::traffic).containsExactly(Traffic.BULK);
  }

  @Test
  void aRequestNamesItsWorkloadUnlessItIsThatOfTheNode() {
    ShardTurns turns = host.shards().turns(host.shards().get(0));
    WorkloadId batch = WorkloadId.ofRole(new UUID(5, 6)).asBatch();
    List<WorkloadId> served = new ArrayList<>();
    internode.onRequest(
        Verb.SCAN,
        ByteBuf::readInt,
        (from, epoch, deadline, payload, reply) -> {
          assertThat(payload).isEqualTo(7);
          assertThat(deadline - host.clock().nanos()).isEqualTo(1_000_000_000);
          served.add(turns.current());
        });
    long deadline = host.clock().nanos() + 1_000_000_000;
    Runnable scan =
        () ->
            internode.ask(
                MEMBER,
                Verb.SCAN,
                out -> out.writeInt(7),
                0,
                deadline,
                Internode.EMPTY,
                Callback.ended(() -> {}));

    turns.run(WorkloadId.NODE, scan);
    turns.run(batch, scan);

    assertThat(sent).extracting(each -> each.message().readableBytes()).containsExactly(26, 30);
    sent.forEach(each -> receive(MEMBER, each.message()));
    assertThat(served).containsExactly(WorkloadId.NODE, batch);
  }

  @Test
  void aDiskThatHasHungForAnHourCausesNoTimeoutOfHours() {
    Endpoint at = MEMBER.endpoint();
    NodeInfo node = new NodeInfo(new UUID(2, 2), at, at, "dc", "r", "v", List.of(0L));
    long hour = TimeUnit.HOURS.toNanos(1);
    internode.peers().publish(Map.of(node.hostId(), new Peers.Link(node, 0, hour, null, 0)));
    assertThat(internode.backgroundTimeoutNanos(node, Verb.MUTATION, 0)).isLessThan(hour / 60);
  }
}
