package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a table that was dropped and created again gets values of the old types. */
class PreparedStatementTest {
  private static ResultMetadata markers(CqlType... types) {
    return new ResultMetadata(
        Arrays.stream(types).map(type -> new ColumnSpec("ks", "t", "c", type)).toList());
  }

  private static boolean fits(ResultMetadata told, ResultMetadata now) {
    return new PreparedStatement(
            "INSERT",
            null,
            new Response.Prepared(new Md5(1, 2), told, List.of(), ResultMetadata.EMPTY, false),
            Codecs.BUILT_IN)
        .fits(now);
  }

  @Test
  void valuesAreSentAgainOnlyIfTheirTypesStillMatch() {
    UserType before = new UserType("ks", "u", List.of("a"), List.of(Scalar.INT), false);
    UserType after = before.withFields(List.of("a", "b"), List.of(Scalar.INT, Scalar.TEXT));
    assertThat(fits(markers(Scalar.INT, before), markers(Scalar.INT, after))).isTrue();
    assertThat(fits(markers(Scalar.INT), markers(Scalar.TEXT))).isFalse();
    assertThat(fits(markers(Scalar.INT), markers(Scalar.INT, Scalar.INT))).isFalse();
  }
}
