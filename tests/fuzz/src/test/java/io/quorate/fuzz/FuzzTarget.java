package io.quorate.fuzz;

import io.netty.handler.codec.CorruptedFrameException;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.real.MessageFrameFuzzing;
import io.quorate.feed.FeedStateFuzzing;
import io.quorate.gossip.GossipFuzzing;
import io.quorate.hintedhandoff.HintFuzzing;
import io.quorate.node.config.ConfigFile;
import io.quorate.protocol.FrameException;
import io.quorate.protocol.FrameFuzzing;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.ValueFormat;
import io.quorate.raft.MalformedRaftMessage;
import io.quorate.raft.RaftFuzzing;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.copy.CsvFuzzing;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The parsers that are fuzzed. An exception that a target does not list as a refusal is a finding.
 */
enum FuzzTarget {
  // From clients, and from a server to the driver
  REQUEST_FRAMES(
      () -> FrameFuzzing.ofRequests(Specimens.get().requests),
      () -> FrameFuzzing::requests,
      FrameException.class,
      ProtocolException.class),
  RESPONSE_FRAMES(
      () -> FrameFuzzing.ofResponses(Specimens.get().responses),
      () -> FrameFuzzing::responses,
      FrameException.class,
      ProtocolException.class),
  VALUES(ValueFuzzing::binarySeeds, () -> ValueFuzzing::binary, Refused.class),
  CQL(ClientFuzzing::statementSeeds, ClientFuzzing::statements, Refused.class),
  CQL_TERMS(TermFuzzing::seeds, TermFuzzing::statements, Refused.class),
  JSON(() -> ValueFuzzing.textSeeds(ValueFormat::toJson), ClientFuzzing::json, Refused.class),
  /** With bound values, paging states and causal contexts. */
  REQUESTS(ClientFuzzing::requestSeeds, ClientFuzzing::requests, Refused.class),

  FEED_CURSOR(ClientFuzzing::cursorSeeds, ClientFuzzing::cursors, Refused.class),

  // From other nodes
  NODE_FRAMES(
      MessageFrameFuzzing::seeds, () -> MessageFrameFuzzing::parse, CorruptedFrameException.class),
  NODE_REQUESTS(PeerFuzzing::requestSeeds, PeerFuzzing::requests, Refused.class),
  NODE_RESPONSES(PeerFuzzing::responseSeeds, PeerFuzzing::responses, Refused.class),
  GOSSIP(
      () -> PeerFuzzing.oneWaySeeds(Verb.GOSSIP),
      () -> GossipFuzzing::parse,
      GossipFuzzing.REFUSAL),
  RAFT(
      () -> PeerFuzzing.oneWaySeeds(Verb.RAFT),
      () -> RaftFuzzing::message,
      MalformedRaftMessage.class),
  METADATA(PeerFuzzing::metadataSeeds, PeerFuzzing::metadata, IllegalArgumentException.class),

  // From disks and object stores
  SSTABLE(
      () -> FileFuzzing.seeds("/data/.*\\.sst"),
      () -> FileFuzzing::sstable,
      IOException.class,
      Refused.class),
  DELTAS(FileFuzzing::deltaSeeds, () -> FileFuzzing::deltas, IOException.class),
  COMMIT_LOG(
      () -> FileFuzzing.seeds("/data/.*/commitlog-.*\\.log"),
      () -> FileFuzzing::commitLog,
      IOException.class,
      Refused.class),
  HINTS(() -> FileFuzzing.seeds(".*\\.hints"), () -> HintFuzzing::parse, IOException.class),
  RAFT_LOG(
      () -> FileFuzzing.seeds("/data/metadata/(log-|snapshot).*"),
      () -> RaftFuzzing::log,
      IOException.class),
  TABLE_MANIFEST(
      () -> FileFuzzing.seeds("/data/storage/tables/.*/MANIFEST"),
      () -> FileFuzzing::tableManifest,
      IOException.class),
  FEED_STATE(
      () -> FileFuzzing.seeds("/data/FEED"), () -> FeedStateFuzzing::parse, IOException.class),
  SNAPSHOT_MANIFEST(
      () -> FileFuzzing.seeds(".*@\\d+/MANIFEST"),
      () -> FileFuzzing::snapshotManifest,
      IOException.class),
  BACKUP_MANIFEST(
      FileFuzzing::backupManifestSeeds, () -> FileFuzzing::backupManifest, IOException.class),
  ARCHIVED_LOG(
      () -> FileFuzzing.seeds(".*\\.(writes|changes)"),
      () -> FileFuzzing::archivedLog,
      IOException.class),

  // From operators
  YAML(FileFuzzing::yamlSeeds, () -> FileFuzzing::yaml, ConfigFile.ConfigException.class),
  CSV(
      CsvFuzzing::seeds,
      () -> CsvFuzzing::parse,
      InvalidValueException.class,
      CommandFailed.class,
      Refused.class),

  /** The negative control. It runs only if it is named. */
  PLANTED(PlantedBug::seeds, () -> PlantedBug::parse, IOException.class);

  /** The code under test. It may keep state from one input to the next. */
  interface Parser {
    void parse(byte[] input) throws Exception;
  }

  private final Callable<List<byte[]>> seeds;
  private final Supplier<Parser> parsers;
  private final List<Class<?>> refusals;

  FuzzTarget(Callable<List<byte[]>> seeds, Supplier<Parser> parsers, Class<?>... refusals) {
    this.seeds = seeds;
    this.parsers = parsers;
    this.refusals = List.of(refusals);
  }

  static Optional<FuzzTarget> named(String name) {
    return Stream.of(values()).filter(each -> each.toString().equals(name)).findAny();
  }

  /** Returns inputs that Quorate's own encoders have made. */
  List<byte[]> seeds() throws Exception {
    return seeds.call();
  }

  Parser newParser() {
    return parsers.get();
  }

  boolean isRefusal(Throwable thrown) {
    return refusals.stream().anyMatch(type -> type.isInstance(thrown));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
