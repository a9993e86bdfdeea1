package io.quorate.environment.real;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/**
 * Keeps data away from the other users of the machine. New files and directories belong to their
 * owner alone. Their group gets access only in a directory that is open to its group and closed to
 * all others, as in PostgreSQL. Has no effect on a file system without POSIX permissions.
 */
public final class PrivateFiles {
  private static final Set<PosixFilePermission> OF_GROUP =
      PosixFilePermissions.fromString("---rwx---");
  private static final Set<PosixFilePermission> TO_ENTER =
      PosixFilePermissions.fromString("--x--x--x");

  private PrivateFiles() {}

  /** Creates a directory and its missing parents. */
  public static void createDirectories(Path directory) throws IOException {
    Path absolute = directory.toAbsolutePath().normalize();
    Path parent = absolute.getParent();
    if (parent != null && !Files.isDirectory(absolute)) {
      createDirectories(parent);
      Files.createDirectories(absolute, attributes(absolute, true));
    }
  }

  /** Creates an empty file, unless it exists. */
  public static void createFile(Path file) throws IOException {
    if (!Files.exists(file)) {
      Files.newByteChannel(
              file,
              Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
              attributes(file, false))
          .close();
    }
  }

  /** Returns the attributes with which a file or a directory is created. Its parent must exist. */
  static FileAttribute<?>[] attributes(Path path, boolean isDirectory) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent == null || !hasPermissions(parent)) {
      return new FileAttribute<?>[0];
    }
    Set<PosixFilePermission> granted = EnumSet.copyOf(PosixFilePermissions.fromString("rwx------"));
    Set<PosixFilePermission> ofParent = Files.getPosixFilePermissions(parent);
    if (!ofParent.contains(PosixFilePermission.OTHERS_EXECUTE)) {
      ofParent.stream().filter(OF_GROUP::contains).forEach(granted::add);
    }
    if (!isDirectory) {
      granted.removeAll(TO_ENTER);
    }
    return new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(granted)};
  }

  /** Takes all permissions from everybody but the owner of a file or a directory. */
  public static void close(Path path) throws IOException {
    if (hasPermissions(path)) {
      String own = Files.isDirectory(path) ? "rwx" : "rw-";
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(own + "------"));
    }
  }

  /** Returns whether a file or directory exists, and every user of the machine can read it. */
  public static boolean isReadableByAll(Path path) throws IOException {
    if (!Files.exists(path) || !hasPermissions(path)) {
      return false;
    }
    Path real = path.toRealPath();
    for (Path above = real.getParent(); above != null; above = above.getParent()) {
      if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        return false;
      }
    }
    return Files.getPosixFilePermissions(real).contains(PosixFilePermission.OTHERS_READ);
  }

  private static boolean hasPermissions(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }
}
