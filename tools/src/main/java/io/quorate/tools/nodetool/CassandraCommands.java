package io.quorate.tools.nodetool;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The commands of Cassandra's nodetool that Quorate does not have, each with a sentence about what
 * Quorate does instead.
 */
public final class CassandraCommands {
  private static final Map<String, String> INSTEAD = Map.copyOf(new CassandraCommands().all);

  private final Map<String, String> all = new HashMap<>();

  private CassandraCommands() {
    nodes();
    writesAndSchema();
    storage();
    settings();
    missing();
  }

  /** Returns a message about the first word that is such a command; null if there is none. */
  public static @Nullable String message(String... words) {
    for (String word : words) {
      String instead = INSTEAD.get(word);
      if (instead != null) {
        return "Quorate has no '" + word + "': " + instead;
      }
    }
    return null;
  }

  private void add(String commands, String instead) {
    for (String command : commands.split(" ")) {
      all.put(command, instead);
    }
  }

  private void nodes() {
    add(
        "assassinate",
        "the metadata ring has the list of nodes, so gossip keeps no dead node; see 'Remove a dead"
            + " node' in docs/guide/nodes.md");
    add(
        "join bootstrap abortbootstrap",
        "a node bootstraps by itself when it starts; 'cluster status' shows the progress");
    add(
        "move",
        "the cluster chooses the tokens; 'cluster plan move' shows the move of a node to another"
            + " rack or weight");
    add(
        "enablegossip disablegossip statusgossip",
        "gossip runs as long as the node; 'gossipinfo' shows its state");
    add("failuredetector", "'gossipinfo' shows the suspicion level (phi) of each node");
    add(
        "getseeds reloadseeds",
        "a node reads 'seeds' in quorate.yaml when it starts, and then knows all other nodes");
    add("describering", "'ring KEYSPACE' shows the replicas of each token range");
    add("stopdaemon", "a node stops when its process gets the signal TERM");
    add("cms", "'raft status' shows the nodes that vote on metadata");
  }

  private void writesAndSchema() {
    add("repair_admin", "'tasks list' shows the running repairs, and 'tasks cancel ID' ends one");
    add(
        "getautorepairconfig setautorepairconfig",
        "there is no schedule for repairs: anti-entropy is automatic; see" + " 'repair status'");
    add(
        "enablehandoff disablehandoff statushandoff pausehandoff resumehandoff listpendinghints"
            + " enablehintsfordc disablehintsfordc",
        "hints are always kept and delivered; 'info' shows how many are pending");
    add(
        "replaybatchlog getbatchlogreplaythrottle setbatchlogreplaythrottle",
        "nodes complete interrupted batches by themselves");
    add(
        "resetlocalschema reloadlocalschema",
        "all nodes get the schema from the metadata ring; 'describecluster' shows its version");
  }

  private void storage() {
    add(
        "garbagecollect",
        "compaction purges tombstones when all replicas have them; 'compact' starts one");
    add("forcecompact", "'compact' merges the files of a whole table");
    add(
        "getcompactionthreshold setcompactionthreshold",
        "'compaction' is a property of the table: see ALTER TABLE and docs/compaction.md");
    add("stop", "'tasks list' shows the running tasks, and 'tasks cancel ID' ends one");
    add(
        "relocatesstables recompress_sstables",
        "'upgradesstables' rewrites the files that have other settings than their table");
    add("refresh", "'import' takes the rows of an exported snapshot into a running node");
    add(
        "enablebackup disablebackup statusbackup",
        "the setting 'commitlog_archive_interval' keeps all writes for a restore to any time");
    add("cfstats", "'tablestats' shows the tables");
    add("cfhistograms", "'tablehistograms' shows the histograms of a table");
    add(
        "refreshsizeestimates rangekeysample",
        "'tablestats' estimates the number of partitions each time");
    add(
        "setcachecapacity setcachekeystosave invalidatekeycache invalidaterowcache"
            + " invalidatecountercache",
        "there is one cache, for blocks of files, and 'block_cache_bytes' in quorate.yaml is its"
            + " size");
    add("profileload", "'toppartitions' shows the partitions that get most requests");
    add("datapaths", "'info -o json' names the data directory");
  }

  private void settings() {
    add("getcompactionthroughput", "'compactionstats' shows the limit");
    add("getconcurrentcompactors setconcurrentcompactors", setting("concurrent_compactors"));
    add(
        "getstreamthroughput setstreamthroughput getinterdcstreamthroughput"
            + " setinterdcstreamthroughput",
        setting("stream_throughput"));
    add("getmaxhintwindow setmaxhintwindow", setting("max_hint_window_ms"));
    add(
        "gettimeout settimeout",
        "'settings list' shows the timeouts, and 'settings set' changes them");
    add(
        "enableautocompaction disableautocompaction statusautocompaction",
        setting("auto_compaction"));
    add("sethintedhandoffthrottlekb", setting("hint_throughput"));
    add(
        "getconcurrency setconcurrency",
        "each shard is one thread, and 'shards' in quorate.yaml is their number");
    add("getdefaultrf setdefaultrf", "each keyspace names its replication, in CREATE KEYSPACE");
    add(
        "getcolumnindexsize setcolumnindexsize getsnapshotthrottle setsnapshotthrottle",
        "there is nothing to tune");
    add(
        "rebuild_index",
        "an index is part of each SSTable, and a node builds missing parts by itself; 'nodetool"
            + " tasks list' shows a build");
    add(
        "enableoldprotocolversions disableoldprotocolversions",
        "versions 3 to 5 of the native protocol are always accepted");
  }

  private static String setting(String key) {
    return "'settings list' shows " + key + ", and 'settings set " + key + " VALUE' changes it";
  }

  private void missing() {
    add(
        "viewbuildstatus getconcurrentviewbuilders setconcurrentviewbuilders",
        "compaction builds a view, which can be read at once; 'tasks' shows the progress");
    add("reloadtriggers", "there are no triggers");
    add(
        "enableauditlog disableauditlog getauditlog",
        "audit_log in quorate.yaml switches the audit log; it is on if the node needs a login");
    add(
        "enablefullquerylog disablefullquerylog getfullquerylog resetfullquerylog",
        "audit_keyspaces in quorate.yaml records statements, without their bound values");
    add(
        "getauthcacheconfig setauthcacheconfig invalidatecredentialscache"
            + " invalidatejmxpermissionscache invalidatenetworkpermissionscache"
            + " invalidatepermissionscache invalidaterolescache invalidatecidrpermissionscache"
            + " reloadcidrgroupscache cidrfilteringstats listcidrgroups getcidrgroupsofip"
            + " updatecidrgroup dropcidrgroup",
        "a change of a role applies on all nodes at once, and networks are named in the role");
    add("reloadssl", "a node reads its certificates again when their files change");
    add("gcstats sjk", "the tools of the JDK show this, such as jcmd and jstat");
  }
}
