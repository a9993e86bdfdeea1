import module java.base;

/**
 * The facts of a class file that decide which other files must be compiled again. All names have
 * the form {@code io/quorate/raft/Term}.
 *
 * @param api a hash of all that other files can see: signatures, constants and permitted subclasses
 * @param uses the classes of Quorate that the class file names, also for a constant that is inlined
 */
record CompiledClass(String name, long api, List<String> supertypes, Set<String> uses)
    implements Serializable {
  private static final Pattern OWN_CLASS = Pattern.compile("io/quorate/[\\w/$]+");

  static CompiledClass read(Path file) throws IOException {
    ClassModel model = ClassFile.of().parse(file);
    List<String> supertypes =
        Stream.concat(model.superclass().stream(), model.interfaces().stream())
            .map(ClassEntry::asInternalName)
            .toList();
    Set<String> uses = new TreeSet<>();
    for (PoolEntry entry : model.constantPool()) {
      if (entry instanceof Utf8Entry text) {
        OWN_CLASS.matcher(text.stringValue()).results().forEach(name -> uses.add(name.group()));
      }
    }
    String name = model.thisClass().asInternalName();
    return new CompiledClass(name, hash(supertypes + describe(model)), supertypes, uses);
  }

  static long hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
  }

  private static String describe(CompoundElement<?> parent) {
    return parent.elementStream().map(CompiledClass::describeOne).collect(Collectors.joining());
  }

  private static String describeOne(ClassFileElement element) {
    return switch (element) {
      case FieldModel field when isVisible(field.flags()) ->
          "\n" + field.fieldName() + " " + field.fieldType() + describe(field);
      case MethodModel method when isVisible(method.flags()) ->
          "\n" + method.methodName() + method.methodType() + describe(method);
      case AccessFlags flags -> " " + flags.flagsMask();
      case SignatureAttribute generics -> " " + generics.signature();
      case ConstantValueAttribute value -> " = " + value.constant().constantValue();
      case ExceptionsAttribute thrown -> " throws " + names(thrown.exceptions());
      case PermittedSubclassesAttribute sealed -> " permits " + names(sealed.permittedSubclasses());
      case RuntimeVisibleTypeAnnotationsAttribute nullness ->
          " "
              + nullness.annotations().stream()
                  .map(each -> each.targetInfo() + " " + each.targetPath())
                  .toList();
      // Their order matters to record patterns.
      case RecordAttribute record ->
          " " + record.components().stream().map(RecordComponentInfo::name).toList();
      default -> "";
    };
  }

  private static boolean isVisible(AccessFlags flags) {
    return !flags.has(AccessFlag.PRIVATE) && !flags.has(AccessFlag.SYNTHETIC);
  }

  private static List<String> names(List<ClassEntry> classes) {
    return classes.stream().map(ClassEntry::asInternalName).toList();
  }
}
