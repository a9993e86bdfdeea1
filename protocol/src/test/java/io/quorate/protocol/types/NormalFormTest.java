package io.quorate.protocol.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, an application finds a row only if its sets have the same order as in the INSERT.
 */
class NormalFormTest {
  private static final long SEED = 20_261_218L;

  private static CqlType type(String text) {
    return TypeParser.parse(text, TypeParser.UserTypes.NONE);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "frozen<set<int>>",
        "frozen<set<text>>",
        "frozen<map<text, int>>",
        "frozen<map<frozen<set<int>>, frozen<set<text>>>>",
        "frozen<list<frozen<set<int>>>>",
        "frozen<set<frozen<map<int, text>>>>",
        "tuple<int, frozen<set<text>>, frozen<map<int, int>>>"
      })
  void theOrderOfSentElementsHasNoEffect(String text) {
    CqlType type = type(text);
    RandomValues values = new RandomValues(SEED);
    Random random = new Random(SEED);
    for (int round = 0; round < 500; round++) {
      Object value = values.next(type);
      byte[] expected = JavaValues.encode(type, value);
      assertThat(NormalForm.isNormal(type, expected, 0, expected.length)).isTrue();
      assertThat(NormalForm.of(type, expected, 0, expected.length)).isEqualTo(expected);

      ByteSink sent = new ByteSink();
      sent.writeInt(7); // values have an offset in a message
      send(type, value, random, sent);
      byte[] message = sent.toByteArray();
      ValueCheck.check(type, message, 4, message.length - 4);
      assertThat(NormalForm.of(type, message, 4, message.length - 4))
          .as("round %d of seed %d", round, SEED)
          .isEqualTo(expected);
      boolean isSame = Arrays.equals(message, 4, message.length, expected, 0, expected.length);
      assertThat(NormalForm.isNormal(type, message, 4, message.length - 4)).isEqualTo(isSame);
    }
  }

  /** Writes a value with the elements of its sets and maps in any order, some of them twice. */
  private static void send(CqlType type, Object value, Random random, ByteSink out) {
    switch (type.kind()) {
      case LIST -> {
        Collection<?> elements = (Collection<?>) value;
        out.writeInt(elements.size());
        elements.forEach(element -> sendElement(((ListType) type).element(), element, random, out));
      }
      case SET -> {
        List<Object> elements = new ArrayList<>((Set<?>) value);
        if (!elements.isEmpty() && random.nextBoolean()) {
          elements.add(elements.get(0));
        }
        Collections.shuffle(elements, random);
        out.writeInt(elements.size());
        elements.forEach(element -> sendElement(((SetType) type).element(), element, random, out));
      }
      case MAP -> {
        MapType map = (MapType) type;
        List<Map.Entry<?, ?>> entries = new ArrayList<>(((Map<?, ?>) value).entrySet());
        Collections.shuffle(entries, random);
        out.writeInt(entries.size());
        for (Map.Entry<?, ?> entry : entries) {
          sendElement(map.key(), entry.getKey(), random, out);
          sendElement(map.value(), entry.getValue(), random, out);
        }
      }
      case TUPLE -> {
        List<?> fields = (List<?>) value;
        for (int i = 0; i < fields.size(); i++) {
          sendElement(((TupleType) type).fieldTypes().get(i), fields.get(i), random, out);
        }
      }
      default -> JavaValues.encode(type, value, out);
    }
  }

  private static void sendElement(
      CqlType type, @Nullable Object value, Random random, ByteSink out) {
    if (value == null) {
      out.writeInt(-1);
      return;
    }
    int lengthAt = out.length();
    out.writeInt(0);
    send(type, value, random, out);
    out.overwriteInt(lengthAt, out.length() - lengthAt - 4);
  }

  @Test
  void theLastValueOfEqualKeysCounts() {
    CqlType type = type("frozen<map<text, int>>");
    ByteSink sent = new ByteSink();
    sent.writeInt(3);
    for (Object part : List.of("a", 1, "b", 2, "a", 3)) {
      byte[] bytes = JavaValues.encode(part instanceof String ? Scalar.TEXT : Scalar.INT, part);
      sent.writeValue(bytes, 0, bytes.length);
    }
    byte[] normal = NormalForm.of(type, sent.array(), 0, sent.length());
    assertThat(JavaValues.decode(type, normal)).isEqualTo(Map.of("a", 3, "b", 2));
  }

  @Test
  void missingFieldsStayMissing() {
    UserType type =
        new UserType("ks", "t", List.of("a", "b"), List.of(Scalar.INT, Scalar.TEXT), true);
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("a", 1);
    fields.put("b", null);
    byte[] whole = JavaValues.encode(type, fields);
    byte[] cut = Arrays.copyOf(whole, 8);
    assertThat(NormalForm.isNormal(type, cut, 0, cut.length)).isTrue();
    assertThat(NormalForm.of(type, cut, 0, cut.length)).isEqualTo(cut);
    assertThat(NormalForm.isNormal(type, whole, 0, whole.length)).isTrue();
  }

  /** Types with only one encoding need no normalization. Most columns have such types. */
  @Test
  void scalarsAndTheirCollectionsAreNotNormalized() {
    Set<String> plain =
        new LinkedHashSet<>(
            List.of("int", "text", "list<int>", "set<int>", "map<text, int>", "vector<float, 3>"));
    assertThat(plain).noneMatch(text -> NormalForm.isNeededBy(type(text)));
    assertThat(List.of("frozen<set<int>>", "set<frozen<set<int>>>", "tuple<int>"))
        .allMatch(text -> NormalForm.isNeededBy(type(text)));
  }
}
