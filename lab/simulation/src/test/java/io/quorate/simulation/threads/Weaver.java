package io.quorate.simulation.threads;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.MethodElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Rewrites the classes of the server: a plain field gets a shadow field, and each method calls
 * {@link Hooks}. All names of classes have slashes. Safe for concurrent use.
 */
final class Weaver {
  static final ClassDesc SHADOW_TYPE = ClassDesc.of(LastAccess.class.getName());
  static final String SHADOW_SUFFIX = "$history";

  private static final Pattern SERVER =
      Pattern.compile(
          "io/quorate/(?!simulation/|environment/simulated/|cql/.*/Cql(Parser|Lexer)).*");
  private static final ClassDesc INTENDED_RACE =
      ClassDesc.of("io.quorate.environment.threads.IntendedRace");

  final boolean keepsMonitors;
  private final Function<String, URL> resources;
  private final Map<String, ClassModel> classes = new ConcurrentHashMap<>();
  private final ClassFile format =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(Weaver.class.getClassLoader())
                  .cached(ConcurrentHashMap::new)));

  /**
   * @param resources finds a class file, or returns null
   * @param keepsMonitors false for simulated threads. The JVM takes them all for one thread, and
   *     cannot suspend a task that has a monitor. So the hooks alone exclude other threads
   */
  Weaver(Function<String, URL> resources, boolean keepsMonitors) {
    this.keepsMonitors = keepsMonitors;
    this.resources = resources;
  }

  static boolean isOfServer(String name) {
    return SERVER.matcher(name).matches();
  }

  /** Returns a woven class; null if the class stays as it is. */
  byte[] weave(String name) {
    boolean isWoven =
        name.startsWith("io/quorate/") && !name.startsWith("io/quorate/simulation/threads/");
    ClassModel type = isWoven ? read(name) : null;
    if (type == null) {
      return null;
    }
    boolean isOfServer = isOfServer(name);
    return format.transformClass(
        isOfServer ? MethodReferences.expand(format, type) : type,
        (out, element) -> weave(out, element, isOfServer));
  }

  private void weave(ClassBuilder out, ClassElement element, boolean isOfServer) {
    // The initialisers of other classes may call the server, but only in the first seed.
    if (element instanceof MethodModel method
        && (isOfServer || method.methodName().equalsString("<clinit>"))) {
      out.transformMethod(
          method,
          MethodTransform.transformingCode(new MethodWeaver(this, method))
              .andThen(this::weaveFlags));
      return;
    }
    out.with(element);
    if (isOfServer && element instanceof FieldModel field && hasShadow(field)) {
      int flags = ClassFile.ACC_PUBLIC | ClassFile.ACC_SYNTHETIC | ClassFile.ACC_TRANSIENT;
      out.withField(
          field.fieldName() + SHADOW_SUFFIX,
          SHADOW_TYPE,
          flags | field.flags().flagsMask() & ClassFile.ACC_STATIC);
    }
  }

  private void weaveFlags(MethodBuilder out, MethodElement element) {
    if (!keepsMonitors && element instanceof AccessFlags flags) {
      out.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
    } else {
      out.with(element);
    }
  }

  static boolean hasShadow(FieldModel field) {
    return !field.flags().has(AccessFlag.FINAL)
        && !field.flags().has(AccessFlag.VOLATILE)
        && field.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
            .flatMap(attribute -> attribute.annotations().stream())
            .noneMatch(annotation -> annotation.classSymbol().equals(INTENDED_RACE));
  }

  /** Returns a field that a class has or inherits; null if no class of the server declares it. */
  FieldModel field(String owner, String name) {
    if (!isOfServer(owner)) {
      return null;
    }
    ClassModel type = read(owner);
    return type.fields().stream()
        .filter(field -> field.fieldName().equalsString(name))
        .findFirst()
        .orElseGet(() -> field(type.superclass().orElseThrow().asInternalName(), name));
  }

  boolean isSynchronized(String owner, String name) {
    return isOfServer(owner)
        && read(owner).methods().stream()
            .filter(method -> method.flags().has(AccessFlag.SYNCHRONIZED))
            .anyMatch(method -> method.methodName().equalsString(name));
  }

  private ClassModel read(String name) {
    return classes.computeIfAbsent(name, _ -> parse(resources.apply(name + ".class")));
  }

  private ClassModel parse(URL file) {
    if (file == null) {
      return null;
    }
    try (InputStream in = file.openStream()) {
      return format.parse(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
