package io.quorate.metadata.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.metadata.MetadataChange;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a malformed schema in a backup or a message stops a node. */
class TypeCodecTest {
  @Test
  void aDeeplyNestedTypeIsRefused() {
    byte[] once = creationOf(new CqlType.ListType(CqlType.Scalar.INT, true));
    int list = Arrays.mismatch(once, creationOf(CqlType.Scalar.INT));
    ByteSink deep = new ByteSink();
    deep.write(once, 0, list);
    IntStream.range(0, 100_000).forEach(_ -> deep.write(once, list, 2));
    assertThatThrownBy(() -> MetadataCodec.decodeChange(deep.toByteArray()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("nested too deeply");
  }

  private static byte[] creationOf(CqlType field) {
    CqlType.UserType type = new CqlType.UserType("k", "u", List.of("x"), List.of(field), false);
    return MetadataCodec.encode(new MetadataChange.CreateType(type, false));
  }
}
