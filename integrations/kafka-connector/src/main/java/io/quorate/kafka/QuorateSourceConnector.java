package io.quorate.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * The connector. It checks the settings, and numbers its tasks. Each finds its parts from its
 * number.
 */
public final class QuorateSourceConnector extends SourceConnector {
  static final String VERSION =
      Objects.requireNonNullElse(
          QuorateSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

  private Map<String, String> properties = Map.of();

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public ConfigDef config() {
    return ConnectorSettings.definition();
  }

  @Override
  public Config validate(Map<String, String> properties) {
    Map<String, ConfigValue> values = new HashMap<>(config().validateAll(properties));
    if (values.values().stream().allMatch(value -> value.errorMessages().isEmpty())) {
      ConnectorSettings settings = new ConnectorSettings(properties);
      Map<String, String> errors = settings.errors();
      (errors.isEmpty() ? settings.refusals() : errors)
          .forEach((name, error) ->
              values.computeIfAbsent(name, ConfigValue::new).addErrorMessage(name + ": " + error));
    }
    return new Config(List.copyOf(values.values()));
  }

  @Override
  public void start(Map<String, String> properties) {
    this.properties = properties;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return QuorateSourceTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    int count = Math.min(maxTasks, TablePart.MAX_COUNT);
    List<Map<String, String>> tasks = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      Map<String, String> task = new HashMap<>(properties);
      task.put(ConnectorSettings.TASK_INDEX, Integer.toString(index));
      task.put(ConnectorSettings.TASK_COUNT, Integer.toString(count));
      tasks.add(task);
    }
    return tasks;
  }

  @Override
  public void stop() {}
}
