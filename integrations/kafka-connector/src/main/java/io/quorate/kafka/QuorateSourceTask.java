package io.quorate.kafka;

import io.quorate.client.ChangeFeed;
import io.quorate.client.Session;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task of the connector. It asks its parts for records in turn. It waits while the cluster cannot
 * answer, also at its start, and fails when all its parts have stopped.
 */
public final class QuorateSourceTask extends SourceTask {
  private static final Logger LOG = LoggerFactory.getLogger(QuorateSourceTask.class);
  private static final long IDLE_MILLIS = 10;
  private static final long RETRY_MILLIS = 1_000;

  private final Queue<PartPublisher> publishers = new ArrayDeque<>();
  private @Nullable ConnectorSettings settings;
  private volatile @Nullable Session session;

  @Override
  public String version() {
    return QuorateSourceConnector.VERSION;
  }

  @Override
  public void start(Map<String, String> properties) {
    settings = new ConnectorSettings(properties);
    // A stored configuration is not validated again, and 0.2.0 accepted any name.
    if (!settings.errors().isEmpty()) {
      throw new ConnectException("Correct these settings: " + settings.errors());
    }
  }

  @Override
  public @Nullable List<SourceRecord> poll() throws InterruptedException {
    try {
      if (session == null) {
        open(Objects.requireNonNull(settings));
      }
      for (int left = publishers.size(); left > 0; left--) {
        PartPublisher publisher = publishers.remove();
        publishers.add(publisher);
        List<SourceRecord> records = publisher.poll();
        if (!records.isEmpty()) {
          return records;
        }
      }
      failIfAllHaveStopped();
      Thread.sleep(IDLE_MILLIS);
    } catch (RuntimeException e) {
      if (!ChangeFeed.isTransient(e)) {
        throw e;
      }
      LOG.warn("trying again in a second: {}", e.getMessage());
      Thread.sleep(RETRY_MILLIS);
    }
    return null;
  }

  private void failIfAllHaveStopped() {
    if (publishers.stream().allMatch(publisher -> publisher.stopped() != null)) {
      ConnectException failure = new ConnectException("All tables of this task have stopped");
      publishers.forEach(publisher -> failure.addSuppressed(publisher.stopped()));
      throw failure;
    }
  }

  private void open(ConnectorSettings settings) {
    Session opened = settings.connect();
    session = opened;
    OffsetStorageReader offsets = context.offsetStorageReader();
    for (TablePart share : settings.parts()) {
      // The first copy of a table has the names of 0.2.0. Each later one has names of its own.
      String copy = settings.copy(share.table());
      String suffix = "";
      Map<TablePart, PartOffset> stored = storedOffsets(settings, share.table(), suffix);
      if (stored.values().stream().anyMatch(offset -> !offset.copy().equals(copy))) {
        suffix = " " + copy;
        stored = storedOffsets(settings, share.table(), suffix);
      }
      for (TablePart part : share.divided(stored.keySet()).toList()) {
        PartOffset offset = part.offset(stored);
        LOG.info("{} {}", part, offset == null ? "has no offset yet" : "continues at its offset");
        PartPublisher publisher =
            new PartPublisher(
                settings, opened, offsets, part, part.sourcePartition(suffix), offset);
        publishers.add(publisher);
        addMetrics(part, publisher);
      }
    }
  }

  private Map<TablePart, PartOffset> storedOffsets(
      ConnectorSettings settings, String table, String suffix) {
    List<TablePart> all = TablePart.all(table);
    Map<Map<String, String>, Map<String, Object>> stored =
        context
            .offsetStorageReader()
            .offsets(all.stream().map(it -> it.sourcePartition(suffix)).toList());
    Map<TablePart, PartOffset> offsets = new HashMap<>();
    for (TablePart part : all) {
      PartOffset offset =
          PartOffset.of(stored.get(part.sourcePartition(suffix)), settings.topic(table));
      if (offset != null) {
        offsets.put(part, offset);
      }
    }
    return offsets;
  }

  private void addMetrics(TablePart part, PartPublisher publisher) {
    LinkedHashMap<String, String> tags = new LinkedHashMap<>();
    tags.put("table", part.table());
    tags.put("part", part.index() + "-of-" + part.count());
    try {
      PluginMetrics metrics = context.pluginMetrics();
      metrics.addMetric(
          metrics.metricName("lag-seconds", "The time since the part had all changes.", tags),
          (Measurable) (config, now) -> publisher.lagSeconds());
      metrics.addMetric(
          metrics.metricName("stopped", "1 while an error stops the part.", tags),
          (Measurable) (config, now) -> publisher.stopped() == null ? 0 : 1);
    } catch (NoSuchMethodError | NoClassDefFoundError e) {
      LOG.info("{} has no metrics: they need Kafka 4.1 or later", part);
    }
  }

  /**
   * @param metadata null if a transformation has dropped the record, as it would again
   */
  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    if (record instanceof PartPublisher.TrackedRecord tracked) {
      tracked.onAcknowledged.run();
    }
  }

  @Override
  public void stop() {
    Session opened = session;
    if (opened != null) {
      opened.close();
    }
  }
}
