/**
 * A source connector for Kafka Connect. It publishes the change feed of each table to a topic.
 *
 * <ul>
 *   <li>{@link io.quorate.kafka.QuorateSourceConnector}: the entry point. {@code
 *       ConnectorSettings}: its configuration.
 *   <li>{@link io.quorate.kafka.QuorateSourceTask}: follows some parts of the tables. {@code
 *       TablePart}: a part, and the name of its offset. {@code PartPublisher}: turns its pages into
 *       records. {@code PartOffset}: its stored state. {@code PartPace}: its pauses and its lag.
 *   <li>{@code ExpiryQueue}: the rows to read again when their values expire. {@code
 *       PublishedColumns}: the statement that reads them. {@code TopicChange}: a change from this
 *       queue or from the feed.
 *   <li>{@code PublishedKeys}: the keys in a topic, with which a deleted slice becomes tombstones.
 *   <li>{@code RecordSchemas}: the keys and values of records. {@code ConnectTypes}: their fields.
 * </ul>
 *
 * <p>Connect commits the offset of a record when Kafka has acknowledged it and all earlier records
 * of its part. So only the last record of a page has the cursor of that page, and the others have
 * the cursor before it.
 *
 * <p>All state belongs to the thread of a task. Other threads only acknowledge records, and read
 * metrics.
 */
@NullMarked
package io.quorate.kafka;

import org.jspecify.annotations.NullMarked;
