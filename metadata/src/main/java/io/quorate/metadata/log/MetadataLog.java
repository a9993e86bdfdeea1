package io.quorate.metadata.log;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.old.OldCommands;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.SealRules;
import io.quorate.metadata.settings.ClusterVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * The entries of the metadata log. The leader runs the rules, and logs their result. The members
 * only put its parts in place, as in Kafka's controller. So a rule can be corrected at any time.
 *
 * <pre>
 *   entry   := result | command
 *   result  := 2 u8 | base epoch i64 | label: change text, subject text | length i32 | answer
 *            | difference, if the change has an effect
 *   command := a change, which begins with 1 u8
 * </pre>
 *
 * <p>Releases up to 0.5.0 store commands, and so does a cluster until its upgrade is finalized. The
 * command that finalizes it is the last one.
 */
public final class MetadataLog {
  private static final int RESULT = 2;

  /**
   * An applied entry.
   *
   * @param metadata the same object as before if the entry has no effect
   * @param answer for the proposer; see {@link Answers}
   */
  public record Step(ClusterMetadata metadata, byte[] answer) {}

  private MetadataLog() {}

  /**
   * Returns the entry for a change. Called by the leader.
   *
   * @param metadata the result of all earlier entries
   * @param secrets returns a number of bytes that nobody can predict
   * @throws IllegalArgumentException if the bytes are no change
   */
  public static byte[] decide(
      ClusterMetadata metadata, byte[] command, IntFunction<byte[]> secrets, long nowSeconds) {
    return decideBy(
        metadata,
        command,
        (before, change) -> SealRules.apply(before, change, secrets, nowSeconds));
  }

  static byte[] decideBy(
      ClusterMetadata metadata,
      byte[] command,
      BiFunction<ClusterMetadata, MetadataChange, ChangeOutcome> rules) {
    MetadataChange change = MetadataCodec.decodeChange(command);
    int version =
        metadata.members().isEmpty()
                && change instanceof MetadataChange.RegisterNode(NodeInfo first)
            ? first.clusterVersion()
            : metadata.version();
    if (version < ClusterVersion.STORED_RESULTS.number()) {
      return command;
    }
    ChangeOutcome outcome = rules.apply(metadata, change);
    Label label = Label.of(change);
    byte[] answer = Answers.encode(outcome);
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(entry)) {
      out.writeByte(RESULT);
      out.writeLong(metadata.epoch());
      out.writeUTF(label.change());
      out.writeUTF(label.subject());
      out.writeInt(answer.length);
      out.write(answer);
      if (outcome instanceof ChangeOutcome.Applied(ClusterMetadata next)) {
        out.write(MetadataCodec.encodeDifference(metadata, next));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return entry.toByteArray();
  }

  /**
   * @throws IllegalArgumentException if this release cannot read the entry
   */
  public static Step apply(ClusterMetadata metadata, byte[] entry) {
    if (isCommand(entry)) {
      ClusterMetadata next = OldCommands.apply(metadata, entry);
      return next == null
          ? withoutEffect(metadata)
          : new Step(next, Answers.encode(new ChangeOutcome.Applied(next)));
    }
    Result result = Result.read(entry);
    if (result.baseEpoch != metadata.epoch()) {
      return withoutEffect(metadata); // the ring has skipped an entry on which this one relies
    }
    return new Step(
        result.difference.length == 0
            ? metadata
            : MetadataCodec.applyDifference(metadata, result.difference),
        result.answer);
  }

  private static Step withoutEffect(ClusterMetadata metadata) {
    return new Step(metadata, Answers.encode(new ChangeOutcome.Conflict()));
  }

  /**
   * Returns the answer for the proposer of a change that was just applied. The reader of commands
   * does not tell why one has no effect, so the rules of today are asked for the reason.
   */
  public static byte[] explained(byte[] answer, ClusterMetadata metadata, MetadataChange change) {
    if (metadata.has(ClusterVersion.STORED_RESULTS)
        || !(Answers.decode(answer, metadata) instanceof ChangeOutcome.Conflict)) {
      return answer;
    }
    ChangeOutcome reason = MetadataRules.apply(metadata, change);
    return reason instanceof ChangeOutcome.Applied ? answer : Answers.encode(reason);
  }

  public static boolean isCommand(byte[] entry) {
    return entry.length == 0 || entry[0] != RESULT;
  }

  /**
   * @throws IllegalArgumentException if this release cannot read the entry
   */
  public static Label label(byte[] entry) {
    return isCommand(entry)
        ? Label.of(MetadataCodec.decodeChange(entry))
        : Result.read(entry).label;
  }

  private record Result(long baseEpoch, Label label, byte[] answer, byte[] difference) {
    static Result read(byte[] entry) {
      try (DataInputStream in =
          new DataInputStream(new ByteArrayInputStream(entry, 1, entry.length))) {
        return new Result(
            in.readLong(),
            new Label(in.readUTF(), in.readUTF()),
            in.readNBytes(in.readInt()),
            in.readAllBytes());
      } catch (IOException e) {
        throw new IllegalArgumentException("cannot decode an entry of the metadata log", e);
      }
    }
  }
}
