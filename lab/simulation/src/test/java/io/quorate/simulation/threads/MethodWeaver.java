package io.quorate.simulation.threads;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Inserts the calls of {@link Hooks} into one method. */
final class MethodWeaver implements CodeTransform {
  private static final ClassDesc HOOKS = ClassDesc.of(Hooks.class.getName());
  private static final Map<String, MethodTypeDesc> HOOK_TYPES =
      Stream.of(Hooks.class.getDeclaredMethods())
          .collect(Collectors.toMap(Method::getName, MethodWeaver::typeOf));

  /** The types whose objects may have a {@link Sharing}. A {@code LongAdder} orders nothing. */
  private static final Predicate<String> SHARED_TYPES =
      anyOf(
          "java/lang/Iterable",
          "java/util/\\w*(Map|List|Set|Collection|Queue|Deque)",
          "java/util/concurrent/(?!Executor$|TimeUnit|ThreadLocalRandom|atomic/LongAdder).*",
          "org/jctools/.*",
          ".*/caffeine/cache/(Cache|Policy).*");

  /**
   * The volatile fields of these types are caches, and no points. Constants such as the empty
   * metadata outlive a run, so only the first seed would fill their caches.
   */
  private static final Predicate<String> IMMUTABLE_VALUES =
      anyOf("io/quorate/(metadata|protocol)/.*");

  // The other patterns match a class, a dot and a method.
  private static final Predicate<String> WRITES =
      anyOf(
          ".*\\.(add|put|remove|clear|poll|offer|push|pop|set|compute|merge|replace|retain|sort).*",
          ".*\\.(lazySet|getAnd|compareAnd|weakCompare|increment|decrement|accumulate|update).*",
          ".*\\.(release|countDown|flip|relaxed|drain|invalidate).*",
          ".*/Cache\\.get");

  /** Calls that show elements before they return, or afterwards. */
  private static final Predicate<String> TRAVERSALS =
      anyOf(
          ".*\\.(values|iterator|stream|forEach|removeIf|merge|drain|\\w+Map)",
          ".*\\.(keySet|entrySet|compute\\w*|\\w*[uU]pdate\\w*|\\w*[aA]ccumulate\\w*)");

  /** Calls that give up the monitor of their method, and take it again. */
  private static final Predicate<String> WAITS =
      anyOf("java/lang/Object\\.wait", ".*/TimeUnit\\.timedWait");

  private static final Predicate<String> UNORDERED = anyOf(".*/atomic/.*(Plain|Opaque)");
  private static final Predicate<String> REPLACED =
      anyOf("java/lang/ThreadLocal\\.(get|remove)", ".*/ReentrantLock\\.(lock|tryLock|unlock)");
  private static final Predicate<String> READ_ONLY_VIEWS =
      anyOf("java/util/Collections\\.unmodifiable\\w*(Map|Set|List)");
  private static final Predicate<String> HANDOVERS =
      anyOf(
          "(io/netty/.*|.*/ThreadPoolExecutor)\\.(execute|schedule|submit)\\w*",
          ".*/FutureTask\\.<init>");
  private static final Predicate<String> OTHER_POINTS =
      anyOf(
          "io/quorate/environment/(FileSystem|ObjectStore|Messaging|Clock).*",
          "java/lang/invoke/VarHandle\\.(?![gs]et$).*",
          ".*/ReentrantLock\\..*",
          ".*/(Shard|Executor)\\.(execute|schedule)",
          ".*/TaskBatches.Loop\\.submitAll");

  private final Weaver weaver;
  private final MethodModel method;
  private final ClassDesc owner;
  private final boolean isInitialiser;
  private final boolean isSynchronized;

  /** True until a constructor has called {@code super}. Its object cannot be used before. */
  private boolean isInPrologue;

  private int unconstructedObjects;
  private int line;

  /** The first free local variable. It takes an object, and the further ones take values. */
  private int spare;

  private Label body;

  MethodWeaver(Weaver weaver, MethodModel method) {
    this.weaver = weaver;
    this.method = method;
    this.owner = method.parent().orElseThrow().thisClass().asSymbol();
    this.isInitialiser = method.methodName().equalsString("<clinit>");
    this.isSynchronized = method.flags().has(AccessFlag.SYNCHRONIZED);
    this.isInPrologue = method.methodName().equalsString("<init>");
  }

  static boolean mayBeShared(String type) {
    return SHARED_TYPES.test(type);
  }

  @Override
  public void atStart(CodeBuilder code) {
    spare = code.allocateLocal(TypeKind.REFERENCE);
    if (isInitialiser) {
      hook(code.iconst_1(), "initialise");
    } else if (isSynchronized) {
      hook(loadMonitor(code), "entered");
    }
    body = code.newBoundLabel();
  }

  @Override
  public void atEnd(CodeBuilder code) {
    if (isInitialiser || isSynchronized) {
      Label handler = code.newBoundLabel();
      leave(code.exceptionCatchAll(body, handler, handler)).athrow();
    }
  }

  private CodeBuilder leave(CodeBuilder code) {
    if (isInitialiser) {
      return hook(code.iconst_m1(), "initialise");
    }
    return isSynchronized ? hook(loadMonitor(code), "leaving") : code;
  }

  private CodeBuilder loadMonitor(CodeBuilder code) {
    return method.flags().has(AccessFlag.STATIC) ? code.ldc(owner) : code.aload(0);
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    follow(element);
    switch (element) {
      case ReturnInstruction _ -> leave(code).with(element);
      case FieldInstruction field when !isInitialiser && !isInPrologue -> access(code, field);
      case InvokeInstruction call when !isInitialiser -> call(code, call);
      case MonitorInstruction monitor when monitor.opcode() == Opcode.MONITORENTER ->
          hook(real(point(code, "a monitor").dup(), monitor), "entered");
      case MonitorInstruction monitor -> real(hook(code.dup(), "leaving"), monitor);
      default -> code.with(element);
    }
  }

  private CodeBuilder real(CodeBuilder code, MonitorInstruction monitor) {
    return weaver.keepsMonitors ? code.with(monitor) : code.pop();
  }

  private void follow(CodeElement element) {
    switch (element) {
      case LineNumber number -> line = number.line();
      case NewObjectInstruction _ -> unconstructedObjects++;
      case InvokeInstruction call when call.name().equalsString("<init>") ->
          isInPrologue &= unconstructedObjects-- > 0;
      default -> {}
    }
  }

  // ---- fields ----

  private void access(CodeBuilder code, FieldInstruction access) {
    FieldModel field = weaver.field(access.owner().asInternalName(), access.name().stringValue());
    if (field == null || field.flags().has(AccessFlag.FINAL)) {
      code.with(access);
      return;
    }
    boolean isVolatile = field.flags().has(AccessFlag.VOLATILE);
    // An intended race publishes an object by its final fields. For a number, it orders nothing.
    if (!isVolatile && !Weaver.hasShadow(field) && access.typeSymbol().isPrimitive()) {
      code.with(access);
      return;
    }
    String name =
        field.parent().orElseThrow().thisClass().asSymbol().displayName() + "." + access.name();
    boolean isStatic = field.flags().has(AccessFlag.STATIC);
    boolean isWrite = access.opcode() == Opcode.PUTFIELD || access.opcode() == Opcode.PUTSTATIC;
    List<ClassDesc> values = isWrite ? List.of(access.typeSymbol()) : List.of();
    store(code, values);
    if (isVolatile && !IMMUTABLE_VALUES.test(access.owner().asInternalName())) {
      point(code, name);
    }
    if (!Weaver.hasShadow(field)) {
      (isStatic ? code.ldc(name) : code.dup()).astore(spare);
      if (isWrite) {
        load(hook(code.aload(spare).ldc(name), "release"), values).with(access);
      } else {
        hook(code.with(access).aload(spare).ldc(name), "acquire");
      }
      return;
    }
    ClassDesc type = access.owner().asSymbol();
    String shadow = access.name() + Weaver.SHADOW_SUFFIX;
    (isStatic ? code : code.dup().dup())
        .fieldAccess(
            isStatic ? Opcode.GETSTATIC : Opcode.GETFIELD, type, shadow, Weaver.SHADOW_TYPE);
    hook(code.loadConstant(isWrite ? 1 : 0).ldc(place(name)), "access")
        .fieldAccess(
            isStatic ? Opcode.PUTSTATIC : Opcode.PUTFIELD, type, shadow, Weaver.SHADOW_TYPE);
    load(code, values).with(access);
  }

  // ---- calls ----

  private void call(CodeBuilder code, InvokeInstruction call) {
    String type = call.owner().asInternalName();
    String name = call.name().stringValue();
    String target = type + "." + name;
    String shown = target.substring(target.lastIndexOf('/') + 1);
    List<ClassDesc> parameters = call.typeSymbol().parameterList();
    if (OTHER_POINTS.test(target) || weaver.isSynchronized(type, name)) {
      point(code, shown);
    }
    if (type.startsWith("io/quorate/") || UNORDERED.test(target)) {
      code.with(call);
    } else if (REPLACED.test(target) && parameters.isEmpty()) {
      hook(code, name);
    } else if (WAITS.test(target) && isSynchronized) {
      hook(loadMonitor(leave(code).with(call)), "entered");
    } else if (READ_ONLY_VIEWS.test(target)) {
      code.nop(); // the collection stands for its view, so that the uses of both meet
    } else if (HANDOVERS.test(target)) {
      List<ClassDesc> others = parameters.subList(1, parameters.size());
      boolean hasResult = parameters.getFirst().displayName().equals("Callable");
      hook(store(point(code, shown), others), hasResult ? "awaited" : "handed");
      load(code, others).with(call);
    } else {
      if (!parameters.isEmpty() && parameters.getLast().displayName().matches("Collection|Map")) {
        hook(code.dup().ldc(place("the argument of " + shown)), "passed");
      }
      callLibrary(code, call, target, shown);
    }
  }

  private void callLibrary(CodeBuilder code, InvokeInstruction call, String target, String shown) {
    boolean hasObject =
        call.opcode() == Opcode.INVOKEVIRTUAL || call.opcode() == Opcode.INVOKEINTERFACE;
    if (!hasObject || !mayBeShared(call.owner().asInternalName())) {
      code.with(call);
      return;
    }
    List<ClassDesc> parameters = call.typeSymbol().parameterList();
    int isWrite = WRITES.test(target) ? 1 : 0;
    store(code, parameters).dup().loadConstant(isWrite);
    code.loadConstant(TRAVERSALS.test(target) ? 1 : 0).ldc(place(shown));
    hook(code, "beforeCall").astore(spare);
    hook(load(code, parameters).with(call).aload(spare).loadConstant(isWrite), "afterCall");
  }

  // ---- instructions ----

  /** Moves values from the stack into local variables. */
  private CodeBuilder store(CodeBuilder code, List<ClassDesc> values) {
    for (int i = values.size() - 1; i >= 0; i--) {
      code.storeLocal(TypeKind.from(values.get(i)).asLoadable(), spare + 1 + 2 * i);
    }
    return code;
  }

  private CodeBuilder load(CodeBuilder code, List<ClassDesc> values) {
    for (int i = 0; i < values.size(); i++) {
      code.loadLocal(TypeKind.from(values.get(i)).asLoadable(), spare + 1 + 2 * i);
    }
    return code;
  }

  private CodeBuilder point(CodeBuilder code, String subject) {
    return hook(code.ldc(place(subject)), "point");
  }

  private String place(String subject) {
    return subject + " in " + owner.displayName() + "." + method.methodName() + ":" + line;
  }

  private static CodeBuilder hook(CodeBuilder code, String name) {
    return code.invokestatic(HOOKS, name, HOOK_TYPES.get(name));
  }

  private static MethodTypeDesc typeOf(Method hook) {
    return MethodType.methodType(hook.getReturnType(), hook.getParameterTypes())
        .describeConstable()
        .orElseThrow();
  }

  private static Predicate<String> anyOf(String... patterns) {
    return Pattern.compile(String.join("|", patterns)).asMatchPredicate();
  }
}
