package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.epoll.Epoll;
import io.quorate.client.Session;
import io.quorate.protocol.FrameDecoder;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, an application with Netty 4.1, such as one on Spring Boot 3, cannot use the
 * driver. Maven copies the jars of that version before the test.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class OtherNettyIT {
  private static final Path OLDER_NETTY = Path.of("target/older-netty");

  private final EmbeddedNode node = EmbeddedNode.start();

  @AfterAll
  void stop() {
    node.close();
  }

  /** The classes for epoll that the application has beside Netty 4.1. */
  enum Epolls {
    OF_SAME_VERSION,
    /** The application manages the versions of its own dependencies only. */
    OF_THE_DRIVER,
    NONE
  }

  /** Runs in a process of its own. */
  static final class Application {
    public static void main(String[] arguments) {
      try (Session session = Session.builder().contactPoint(arguments[0]).compression().build()) {
        session.execute("USE system");
        int rows = session.execute("SELECT * FROM local WHERE key = ?", "local").rows().size();
        String version = Channel.class.getPackage().getImplementationVersion();
        System.out.println(rows + " row with Netty " + version);
      }
    }
  }

  private static Path location(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private static List<Path> olderNetty() throws IOException {
    try (Stream<Path> jars = Files.list(OLDER_NETTY)) {
      return jars.toList();
    }
  }

  @ParameterizedTest
  @EnumSource
  void anApplicationWithNetty41ReadsARow(Epolls epolls, @TempDir Path directory) throws Exception {
    List<Path> classPath = new ArrayList<>(olderNetty());
    if (epolls != Epolls.OF_SAME_VERSION) {
      classPath.removeIf(jar -> jar.toString().contains("epoll"));
    }
    if (epolls == Epolls.OF_THE_DRIVER) {
      classPath.add(location(Epoll.class));
    }
    for (Class<?> part :
        List.of(Application.class, Session.class, FrameDecoder.class, LZ4Factory.class)) {
      classPath.add(location(part));
    }
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath.stream()
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator)),
                Application.class.getName(),
                node.contactPoint().getHostString() + ":" + node.contactPoint().getPort())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(Files.readString(output, UTF_8)).contains("1 row with Netty 4.1.");
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Also covers the code that the application above does not reach, such as that for TLS. */
  @Test
  void netty41HasAllMembersThatTheDriverUses() throws Exception {
    List<MemberRefEntry> used = new ArrayList<>(nettyMembers(Session.class));
    used.addAll(nettyMembers(FrameDecoder.class));
    assertThat(used).hasSizeGreaterThan(50);
    List<URL> jars = new ArrayList<>();
    for (Path jar : olderNetty()) {
      jars.add(jar.toUri().toURL());
    }
    try (URLClassLoader older =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (MemberRefEntry member : used) {
        Class<?> owner = older.loadClass(member.owner().asInternalName().replace('/', '.'));
        assertThat(members(owner))
            .as(owner.getName())
            .contains(member.name().stringValue() + member.type().stringValue());
      }
    }
  }

  /** Returns the members of Netty that the classes in the package of a class refer to. */
  private static List<MemberRefEntry> nettyMembers(Class<?> sibling) throws Exception {
    Path location = location(sibling);
    List<MemberRefEntry> members = new ArrayList<>();
    try (FileSystem jar = Files.isDirectory(location) ? null : FileSystems.newFileSystem(location);
        Stream<Path> files =
            Files.walk(
                (jar == null ? location : jar.getPath("/"))
                    .resolve(sibling.getPackageName().replace('.', '/')))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
          if (entry instanceof MemberRefEntry member
              && member.owner().asInternalName().startsWith("io/netty/")) {
            members.add(member);
          }
        }
      }
    }
    return members;
  }

  /** Returns the name and the descriptor of each public member. */
  private static List<String> members(Class<?> type) {
    List<String> members = new ArrayList<>();
    for (Method method : type.getMethods()) {
      members.add(
          method.getName() + descriptor(method.getReturnType(), method.getParameterTypes()));
    }
    Arrays.stream(type.getConstructors())
        .forEach(each -> members.add("<init>" + descriptor(void.class, each.getParameterTypes())));
    Arrays.stream(type.getFields())
        .forEach(field -> members.add(field.getName() + field.getType().descriptorString()));
    return members;
  }

  private static String descriptor(Class<?> result, Class<?>[] parameters) {
    return MethodType.methodType(result, parameters).descriptorString();
  }
}
