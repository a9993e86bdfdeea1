package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a column that is added again shows old values of another type. */
class StoredValuesTest {
  private static boolean canBeRead(String stored, String as) {
    return StoredValues.canBeRead(
        TypeParser.parse(stored, TypeParser.UserTypes.NONE),
        TypeParser.parse(as, TypeParser.UserTypes.NONE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          text                 | blob
          ascii                | text
          timeuuid             | uuid
          bigint               | timestamp
          set<ascii>           | set<blob>
          list<timeuuid>       | list<uuid>
          map<int, text>       | map<int, blob>
          tuple<int, int>      | tuple<int, int, text>
          frozen<list<ascii>>  | frozen<list<text>>
          """)
  void compatibilityOfTypesHasADirection(String stored, String as) {
    assertThat(canBeRead(stored, stored)).isTrue();
    assertThat(canBeRead(stored, as)).isTrue();
    boolean isMutual = as.equals("timestamp");
    assertThat(canBeRead(as, stored)).isEqualTo(isMutual);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          int                  | text
          int                  | blob
          int                  | bigint
          set<int>             | frozen<set<int>>
          set<int>             | list<int>
          set<timeuuid>        | set<uuid>
          map<timeuuid, int>   | map<uuid, int>
          set<tuple<int, int>> | set<tuple<int, int, int>>
          vector<float, 3>     | vector<float, 4>
          """)
  void incompatibleTypesCannotBeRead(String stored, String as) {
    assertThat(canBeRead(stored, as)).isFalse();
  }

  @Test
  void userTypesWithNewOrRenamedFieldsCanBeRead() {
    UserType before = new UserType("ks", "t", List.of("a"), List.of(Scalar.INT), true);
    UserType after = before.withFields(List.of("x", "b"), List.of(Scalar.INT, Scalar.TEXT));
    assertThat(StoredValues.canBeRead(before, after)).isTrue();
    assertThat(StoredValues.canBeRead(new SetType(before, false), new SetType(after, false)))
        .isTrue();
    assertThat(StoredValues.canBeRead(after, before)).isFalse();
    assertThat(StoredValues.canBeRead(before, new TupleType(List.of(Scalar.INT)))).isFalse();
    UserType other = new UserType("ks", "u", List.of("a"), List.of(Scalar.INT), true);
    assertThat(StoredValues.canBeRead(before, other)).isFalse();
  }
}
