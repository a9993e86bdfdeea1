package io.quorate.environment.real;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads the serial numbers of disks from the sysfs of Linux. A volume that was made from a snapshot
 * has the same bytes as its source, but another serial number.
 */
final class DiskSerials {
  private static final Path DEVICES = Path.of("/sys/dev/block");

  /** The files of NVMe, SCSI and virtio. */
  private static final List<String> SERIALS = List.of("wwid", "device/wwid", "serial");

  private DiskSerials() {}

  /** Returns the serial numbers of the disks that hold a file, in one line; empty if unknown. */
  static String of(Path file) throws IOException {
    return Files.isDirectory(DEVICES)
        ? of(DEVICES, (long) Files.getAttribute(file, "unix:dev"))
        : "";
  }

  /**
   * @param number the {@code dev_t} of the device
   */
  static String of(Path devices, long number) {
    long major = (number >> 8) & 0xFFF;
    long minor = (number & 0xFF) | ((number >> 12) & 0xFFF00);
    SortedSet<String> serials = new TreeSet<>();
    try {
      collect(devices.resolve(major + ":" + minor), serials);
    } catch (IOException unknown) {
      return ""; // a network file system has no device, and some drivers refuse the read
    }
    return String.join(",", serials);
  }

  private static void collect(Path device, SortedSet<String> serials) throws IOException {
    Path disk = Files.exists(device.resolve("partition")) ? device.resolve("..") : device;
    for (String name : SERIALS) {
      if (Files.exists(disk.resolve(name))) {
        String serial = Files.readString(disk.resolve(name), StandardCharsets.ISO_8859_1);
        serials.add(serial.replaceAll("[^!-~]", ""));
        return;
      }
    }
    // LVM, RAID or encryption
    try (DirectoryStream<Path> members = Files.newDirectoryStream(disk.resolve("slaves"))) {
      for (Path member : members) {
        collect(member, serials);
      }
    }
  }
}
