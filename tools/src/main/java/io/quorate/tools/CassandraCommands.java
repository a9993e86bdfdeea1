package io.quorate.tools;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The commands of Cassandra's nodetool that Quorate lacks, each with what to do instead. */
final class CassandraCommands {
  /** Each entry has command names at the margin, and then an indented explanation. */
  private static final String TABLE =
      """
      assassinate
        the metadata ring lists the nodes, so none lingers in gossip; see 'Remove a dead node' in
        docs/guide/nodes.md
      join bootstrap abortbootstrap
        a node starts and resumes its bootstrap automatically; 'cluster status' shows the progress
      move
        the cluster chooses the tokens; 'cluster plan move' previews a change of rack or weight
      enablegossip disablegossip
        gossip runs until the node drains; 'drain' tells the other nodes that it is stopping
      reloadseeds
        seeds are needed only at startup, when the node reads them from quorate.yaml
      cms checktokenmetadata
        the metadata ring is the only source of tokens; see 'raft status'
      resetlocalschema reloadlocalschema
        every node gets the schema from the metadata ring; 'describecluster' shows its version
      repair_admin sstablerepairedset
        there are no incremental repair sessions or repaired SSTables; 'tasks list' shows running
        repairs, and 'tasks cancel ID' stops one
      getautorepairconfig setautorepairconfig
        repair is always automatic; see 'repair status' and the setting repair_interval
      enablehintsfordc disablehintsfordc
        one hint window applies to all data centres; see 'disablehandoff' and 'truncatehints'
      replaybatchlog getbatchlogreplaythrottle setbatchlogreplaythrottle
        nodes complete interrupted batches automatically
      forcecompact
        a tombstone is purged only once all replicas have it; 'compact' then removes it
      getcompactionthreshold setcompactionthreshold
        thresholds are in the table's compaction options; use DESCRIBE TABLE and ALTER TABLE
      relocatesstables
        a node has a single data directory
      refresh
        'import' loads an exported snapshot, and 'quorate migrate --files' Cassandra's SSTables
      enablebackup disablebackup statusbackup
        every 'backup' is incremental; see 'backup schedule' and 'backup status'
      getsnapshotthrottle setsnapshotthrottle
        hard links are not throttled; the setting backup_throughput limits uploads
      cfstats cfhistograms
        the current names are 'tablestats' and 'tablehistograms'
      refreshsizeestimates rangekeysample
        'tablestats' estimates partition counts on demand
      setcachecapacity setcachekeystosave invalidatekeycache invalidaterowcache
      invalidatecountercache
        the only cache holds immutable SSTable blocks; set block_cache_bytes in quorate.yaml
      getinterdcstreamthroughput setinterdcstreamthroughput
        one limit covers all streaming; see 'getstreamthroughput' and 'setstreamthroughput'
      getconcurrency setconcurrency
        there are no stages, only one thread per shard; see 'tpstats', and shards in quorate.yaml
      getdefaultrf setdefaultrf
        each keyspace states its replication factor in CREATE KEYSPACE
      getcolumnindexsize setcolumnindexsize
        SSTables index blocks, so there is no column index to tune
      rebuild_index
        an index is part of each SSTable, and missing parts are built automatically; 'tasks list'
        shows the progress
      viewbuildstatus getconcurrentviewbuilders setconcurrentviewbuilders
        a view is readable at once, while compaction builds it; 'tasks list' shows the progress
      enableoldprotocolversions disableoldprotocolversions
        native protocol versions 3 to 5 are always accepted
      reloadtriggers
        triggers are not supported
      enableauditlog disableauditlog getauditlog
        only audit_log in quorate.yaml controls the audit log; it is on when logins are required
      enablefullquerylog disablefullquerylog getfullquerylog resetfullquerylog
        audit_keyspaces in quorate.yaml records statements, without their bound values
      getauthcacheconfig setauthcacheconfig invalidatecredentialscache invalidaterolescache
      invalidatejmxpermissionscache invalidatenetworkpermissionscache invalidatepermissionscache
      invalidatecidrpermissionscache
        role changes take effect on all nodes at once, so there is no cache to manage
      reloadcidrgroupscache cidrfilteringstats listcidrgroups getcidrgroupsofip updatecidrgroup
      dropcidrgroup
        a role lists its networks directly: ALTER ROLE ... WITH ACCESS FROM CIDRS
      reloadssl
        a node reloads its certificates when their files change
      sjk
        use the JDK's tools, such as jcmd and jfr
      """;

  private CassandraCommands() {}

  /** Returns the explanation for a command; null if there is none. */
  static @Nullable String message(String command) {
    return Pattern.compile("((?:\\S.*\n)+)((?: .*\n)+)")
        .matcher(TABLE)
        .results()
        .filter(entry -> List.of(entry.group(1).split("\\s")).contains(command))
        .map(entry ->
            "Quorate has no '" + command + "': " + entry.group(2).strip().replace("\n ", ""))
        .findFirst()
        .orElse(null);
  }
}
