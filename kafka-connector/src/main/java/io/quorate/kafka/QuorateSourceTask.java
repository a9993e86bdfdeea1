package io.quorate.kafka;

import io.quorate.client.ChangeFeed;
import io.quorate.client.Session;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task of the connector. It asks its parts for records in turn. It waits while the cluster cannot
 * answer, also at its start, and fails after any other error.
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

  private void open(ConnectorSettings settings) {
    Session opened = settings.connect();
    session = opened;
    OffsetStorageReader offsets = context.offsetStorageReader();
    for (TablePart share : settings.parts()) {
      Map<TablePart, String> stored = storedCursors(share.table(), offsets);
      for (TablePart part : share.divided(stored.keySet()).toList()) {
        String cursor = part.cursor(stored);
        LOG.info("{} {}", part, cursor == null ? "has no offset yet" : "continues at its offset");
        publishers.add(new PartPublisher(settings, opened, offsets, part, cursor));
      }
    }
  }

  private static Map<TablePart, String> storedCursors(String table, OffsetStorageReader reader) {
    List<TablePart> all = TablePart.all(table);
    Map<Map<String, String>, Map<String, Object>> offsets =
        reader.offsets(all.stream().map(TablePart::sourcePartition).toList());
    Map<TablePart, String> cursors = new HashMap<>();
    for (TablePart part : all) {
      Map<String, Object> offset = offsets.get(part.sourcePartition());
      if (offset != null && offset.get(PartPublisher.CURSOR) instanceof String cursor) {
        cursors.put(part, cursor);
      }
    }
    return cursors;
  }

  /**
   * @param metadata null if the record was dropped
   */
  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    if (metadata != null && record instanceof PartPublisher.Tombstone tombstone) {
      tombstone.acknowledged();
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
