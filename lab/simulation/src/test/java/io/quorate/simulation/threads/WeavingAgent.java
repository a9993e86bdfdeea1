package io.quorate.simulation.threads;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.time.Duration;
import java.util.Random;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Weaves a real node. This covers the code that no simulation runs: Netty's side, the admin port
 * and the metrics. The node prints its races, and the number of its pauses, to standard error.
 */
public final class WeavingAgent implements ClassFileTransformer {
  private final Weaver weaver = new Weaver(ClassLoader::getSystemResource, true);

  private WeavingAgent() {}

  /** Writes the agent's jar, and returns the option for a JVM with this class on its class path. */
  public static String option(Path directory) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", WeavingAgent.class.getName());
    Path jar = directory.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return "-javaagent:" + jar;
  }

  public static void premain(String arguments, Instrumentation jvm) {
    RaceDetector detector = new RaceDetector(System.err::println);
    PausePlan plan = new PausePlan(new Random());
    Hooks.real =
        new InheritableThreadLocal<>() {
          @Override
          protected WatchedThread initialValue() {
            return new RealThread(detector, plan);
          }

          @Override
          protected WatchedThread childValue(WatchedThread parent) {
            WatchedThread child = initialValue();
            child.acquire(parent.releaseTo(new int[0]));
            return child;
          }
        };
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> System.err.println("pauses: " + plan.pauses())));
    jvm.addTransformer(new WeavingAgent());
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    try {
      return loader == null || name == null ? null : weaver.weave(name);
    } catch (RuntimeException | LinkageError e) {
      // The JVM would ignore the failure, and load the class as it is.
      System.err.println("cannot weave " + name + ": " + e);
      Runtime.getRuntime().halt(1);
      throw e;
    }
  }

  private static final class RealThread extends WatchedThread {
    private volatile String name = "a new thread";

    RealThread(RaceDetector detector, PausePlan plan) {
      super(detector, plan);
    }

    @Override
    String name() {
      return name;
    }

    /** Also learns the name, because the parent thread has created this object. */
    @Override
    long nanos() {
      name = Thread.currentThread().getName();
      return System.nanoTime();
    }

    @Override
    boolean mayPause() {
      return true;
    }

    /** Parking would take the permit of a {@code SerialThread}, which then sleeps for ever. */
    @Override
    void pause(long nanos, String point) {
      try {
        Thread.sleep(Duration.ofNanos(nanos));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
