package io.quorate.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an upgraded node cannot read its metadata log. It has the entries that the golden
 * files of a release lack. Change the code, never the bytes.
 */
class MetadataCodecTest {
  @Test
  void aRequesterAndNodesThatAreGivenUpAreReadAsVersion050WroteThem() {
    String written =
        "012e0004616e6e6100000000000000010000000000000002000000010005414c54"
            + "455200084b45595350414345000473686f7000000002000473686f700100000003"
            + "01000542415443480200000001000000000000000300000000000000040000";
    Requester.Need need = new Requester.Need(Permission.ALTER, Resource.keyspace("shop"));
    MetadataChange change =
        new MetadataChange.Requested(
            new Requester("anna", new UUID(1, 2), List.of(need)),
            new MetadataChange.AlterKeyspace(
                "shop",
                new Replication.Simple(3),
                true,
                SyncMode.BATCH,
                null,
                new TreeSet<>(List.of(new UUID(3, 4)))));
    assertThat(MetadataCodec.decodeChange(HexFormat.of().parseHex(written))).isEqualTo(change);
  }
}
