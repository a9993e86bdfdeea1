package io.quorate.system.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Makes snapshots of a real Cassandra, and finds the reader of its files. */
final class CassandraFiles {
  private CassandraFiles() {}

  /** Takes a snapshot as Cassandra's nodetool does, and returns the data directory of the node. */
  static String snapshot(String jmxPort, String tag, List<String> keyspaces)
      throws IOException, JMException {
    JMXServiceURL url =
        new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + jmxPort + "/jmxrmi");
    try (JMXConnector connector = JMXConnectorFactory.connect(url)) {
      MBeanServerConnection server = connector.getMBeanServerConnection();
      ObjectName storage = new ObjectName("org.apache.cassandra.db:type=StorageService");
      server.invoke(
          storage,
          "takeSnapshot",
          new Object[] {tag, Map.of(), keyspaces.toArray(String[]::new)},
          Stream.of(String.class, Map.class, String[].class)
              .map(Class::getName)
              .toArray(String[]::new));
      return ((String[]) server.getAttribute(storage, "AllDataFileLocations"))[0];
    }
  }

  /**
   * Makes a directory for {@code --reader}. The class path has the reader, but not its libraries:
   * they conflict with those of a node.
   */
  static Path linkReader(Path home) throws Exception {
    Files.createDirectory(home);
    Class<?> main =
        Class.forName(CassandraFiles.class.getModule(), "io.quorate.cassandra.ReaderMain");
    Files.createSymbolicLink(
        home.resolve("classes"),
        Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI()));
    Files.createSymbolicLink(
        home.resolve("lib"),
        Path.of("../../integrations/migrate/cassandra-reader/target/lib").toRealPath());
    return home;
  }
}
