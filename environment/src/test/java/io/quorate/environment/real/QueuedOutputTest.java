package io.quorate.environment.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** If this breaks, a log whose disk was full has a gap that nobody notices. */
class QueuedOutputTest {
  @Test
  void refusedLinesAreReportedWhenTheTargetWorksAgain() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    AtomicBoolean isFull = new AtomicBoolean(true);
    QueuedOutput output =
        QueuedOutput.to(
            new OutputStream() {
              @Override
              public void write(int value) throws IOException {
                if (isFull.get()) {
                  throw new IOException("No space left on device");
                }
                file.write(value);
              }
            },
            "output");
    output.write("one\ntwo\n".getBytes(UTF_8));
    output.write("three\n".getBytes(UTF_8));
    output.awaitWritten(Duration.ofMinutes(5));
    isFull.set(false);
    output.write("four\n".getBytes(UTF_8));
    output.awaitWritten(Duration.ofMinutes(5));
    assertThat(output.lostLines()).isEqualTo(3);
    assertThat(file.toString(UTF_8))
        .startsWith("WARN 3 lines")
        .endsWith("\nfour\n")
        .hasLineCount(2);
  }
}
