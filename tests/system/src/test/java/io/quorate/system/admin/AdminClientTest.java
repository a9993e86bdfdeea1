package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.node.TestTimeout;
import io.quorate.system.SharedNode;
import io.quorate.tools.cli.AdminClient;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** If this breaks, a command that has guessed the admin port of a node changes another node. */
@ExtendWith(SharedNode.Extension.class)
@Tag("ci")
class AdminClientTest {
  @Test
  void aNodeWithAnotherIdIsRefused() {
    AdminClient admin = new AdminClient(SharedNode.ADDRESS, 7080, TestTimeout.MILLIS);
    assertThat(admin.requireNode(admin.send(NodeAnswers.INFO).hostId())).isSameAs(admin);
    assertThatThrownBy(() -> admin.requireNode(new UUID(0, 1)))
        .hasMessage(
            "another node answers at "
                + SharedNode.ADDRESS
                + ":7080: name the right node with -h and -p");
  }
}
