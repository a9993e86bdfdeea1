package io.quorate.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a mistyped setting is ignored, and a hidden column is published. */
class ConnectorSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "quorate.columns.t, k, quorate.columns.t",
    "quorate.columns.k.T, k, quorate.columns.k.T",
    "qourate.columns.k.t, k, qourate.columns.k.t",
    "quorate.tsl, true, quorate.tsl",
    "quorate.topic.prefix, a/b, quorate.topic.prefix",
    "quorate.contact.points, '', quorate.contact.points",
    "quorate.keys.table, k.t, quorate.keys.table",
    "quorate.password, secret, quorate.username",
    "quorate.expiry, true, quorate.expiry"
  })
  void theConnectorAndItsTasksRefuse(String name, String value, String blamed) {
    Map<String, String> settings = new HashMap<>();
    settings.put("quorate.contact.points", "127.0.0.1");
    settings.put("quorate.tables", "k.t");
    settings.put("quorate.keys.table", "none");
    settings.put("quorate.columns.k.t", "k");
    settings.put("transforms.columns.type", "any");
    settings.put(name, value);
    assertThat(new QuorateSourceConnector().validate(settings).configValues())
        .filteredOn(each -> !each.errorMessages().isEmpty())
        .map(each -> each.name())
        .containsExactly(blamed);
    assertThatThrownBy(() -> new QuorateSourceTask().start(settings)).hasMessageContaining(blamed);
  }
}
