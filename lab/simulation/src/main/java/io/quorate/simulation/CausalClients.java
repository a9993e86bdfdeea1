package io.quorate.simulation;

import io.quorate.coordinator.request.CausalSession;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.simulation.model.RandomQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write and read registers at ONE, and check the results. The values of a register
 * only grow. A client expects that a read returns no smaller value than
 *
 * <ul>
 *   <li>the last value that the client has written,
 *   <li>the values that the client has read before,
 *   <li>the values that another client had written or read when it sent a message to this client.
 * </ul>
 *
 * <p>If the clients send causal contexts, the cluster guarantees this. Each message between clients
 * then contains the context of its sender. Clients without contexts are a negative control.
 *
 * <p>If the nodes in the context are down, a request is refused. The client then begins again with
 * an empty context and without expectations.
 */
public final class CausalClients implements Actor {
  private static final int REGISTERS_PER_CLIENT = 2;

  private final SimulatedWorld world;
  private final Story story;
  private final Registers registers;
  private final int firstRegister;
  private final boolean haveContexts;
  private final IntFunction<SimulatedHost> hosts;
  private final List<Client> clients = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int mostPauseMillis = 20;
  private boolean working = true;

  /** Creates five clients that use any node, and other registers than {@link RegisterClients}. */
  CausalClients(Simulation run) {
    this(
        run.cluster,
        1_000,
        5,
        !run.has(NegativeControl.NO_CONTEXTS),
        client -> RandomQuery.any(run.cluster.dataHosts(), run.world.random()));
    mostPauseMillis *= run.crowd();
  }

  /**
   * @param hosts returns the host to which a client sends its next request
   */
  public CausalClients(
      SimulatedCluster cluster,
      int firstRegister,
      int count,
      boolean haveContexts,
      IntFunction<SimulatedHost> hosts) {
    this.world = cluster.world();
    this.story = cluster.story();
    this.registers = new Registers(cluster, new History());
    this.firstRegister = firstRegister;
    this.haveContexts = haveContexts;
    this.hosts = hosts;
    for (int number = 0; number < count; number++) {
      clients.add(new Client(number, count * REGISTERS_PER_CLIENT));
    }
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(registers.table());
  }

  @Override
  public void begin(Simulation run) {
    begin();
  }

  public void begin() {
    clients.forEach(Client::work);
  }

  /** Lets each client finish its last request. */
  @Override
  public void end() {
    working = false;
  }

  @Override
  public void check(Simulation run) {
    run.story.count(
        "causal_operations",
        operations.stream().filter(each -> each.outcome() == Outcome.OK).count());
    violations.forEach(run.story::violate);
  }

  public boolean haveContexts() {
    return haveContexts;
  }

  public List<Operation> operations() {
    return operations;
  }

  /** Returns descriptions of the reads that returned an older value than expected. */
  public List<String> violations() {
    return violations;
  }

  /** One client. It can send messages to the other clients. */
  private final class Client {
    private final int number;
    private final long[] written = new long[REGISTERS_PER_CLIENT];

    /** The least value that this client expects in each register. */
    private final long[] expected;

    /** The context as bytes. With an object, the threads of the nodes would share memory. */
    private byte[] context = {};

    Client(int number, int registerCount) {
      this.number = number;
      this.expected = new long[registerCount];
    }

    void work() {
      if (!working) {
        return;
      }
      switch (world.random().nextInt(5)) {
        case 0, 1 -> write(world.random().nextInt(REGISTERS_PER_CLIENT));
        case 2, 3 -> read(world.random().nextInt(expected.length));
        default -> {
          clients.get(world.random().nextInt(clients.size())).hears(this);
          pause();
        }
      }
    }

    /**
     * Returns the causal context for a request; null if the clients have none.
     *
     * @param response receives the context of the response
     */
    private @Nullable CausalSession session(AtomicReference<CausalContext> response) {
      return haveContexts ? new CausalSession(CausalContext.of(context), response::set) : null;
    }

    private void write(int own) {
      AtomicReference<CausalContext> response = new AtomicReference<>(CausalContext.EMPTY);
      int register = number * REGISTERS_PER_CLIENT + own;
      long value = ++written[own];
      registers.write(
          number,
          hosts.apply(number),
          firstRegister + register,
          value,
          ConsistencyLevel.ONE,
          session(response),
          operation -> {
            if (operation.outcome() == Outcome.OK) {
              story.count("causal_writes");
              expected[register] = Math.max(expected[register], value);
              learn(response.get());
            }
            ended(operation);
          });
    }

    private void read(int register) {
      AtomicReference<CausalContext> response = new AtomicReference<>(CausalContext.EMPTY);
      long least = expected[register];
      registers.read(
          number,
          hosts.apply(number),
          firstRegister + register,
          ConsistencyLevel.ONE,
          session(response),
          operation -> {
            if (operation.outcome() == Outcome.OK) {
              story.count("causal_reads");
              if (operation.value() < least) {
                violations.add("client expected " + least + " or more: " + operation);
              }
              expected[register] = Math.max(expected[register], operation.value());
              learn(response.get());
            }
            ended(operation);
          });
    }

    private void ended(Operation operation) {
      operations.add(operation);
      if (operation.outcome() == Outcome.REFUSED) {
        context = new byte[0];
        Arrays.fill(expected, 0);
      }
      pause();
    }

    private void pause() {
      world.after(
          TimeUnit.MILLISECONDS.toNanos(1 + world.random().nextInt(mostPauseMillis)), this::work);
    }

    /** Receives a message of another client. */
    private void hears(Client sender) {
      for (int register = 0; register < expected.length; register++) {
        expected[register] = Math.max(expected[register], sender.expected[register]);
      }
      learn(CausalContext.of(sender.context));
    }

    private void learn(CausalContext other) {
      context = CausalContext.of(context).and(other).toBytes();
    }
  }
}
