package io.quorate.tools.cluster;

import io.quorate.environment.real.Impairment;
import io.quorate.node.config.NodeConfig;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The artificial round trip between the data centres of a local cluster. It is stored in the {@link
 * Impairment} of each node.
 */
public record Latency(int roundTripMillis) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,4})ms|(\\d)s|0");

  /** Converts an option such as {@code 100ms}. */
  static final class Converter implements ITypeConverter<Latency> {
    @Override
    public Latency convert(String text) {
      Matcher parts = TEXT.matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException("expected a duration below 10s, such as 100ms, 1s or 0");
      }
      int number = Integer.parseInt(text.replaceAll("\\D", ""));
      return new Latency(parts.group(2) == null ? number : number * 1_000);
    }
  }

  /** Returns the latency that a cluster has now. */
  static Latency of(List<NodeDirectory> nodes) {
    return new Latency(
        nodes.stream().mapToInt(node -> node.impairment().roundTripMillis()).max().orElse(0));
  }

  /** Tells each node to delay its messages to the nodes of other data centres. */
  public void applyTo(List<NodeDirectory> nodes) {
    List<NodeConfig> configs = nodes.stream().map(NodeDirectory::config).toList();
    for (NodeDirectory node : nodes) {
      String own = node.config().datacenter();
      Set<String> farNodes =
          configs.stream()
              .filter(other -> roundTripMillis > 0 && !other.datacenter().equals(own))
              .map(other -> other.internode().brief())
              .collect(Collectors.toSet());
      Impairment wanted = new Impairment(roundTripMillis, farNodes, node.impairment().syncMillis());
      if (wanted.equals(Impairment.NONE)) {
        node.removeImpairment();
      } else {
        node.impair(wanted);
      }
    }
  }
}
