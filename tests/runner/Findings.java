import module java.base;

/** The result of a checker: whether it has passed, and its output. */
record Findings(boolean hasPassed, String text) {
  static final Findings NONE = new Findings(true, "");

  void requireNone(String checker) {
    if (!hasPassed) {
      throw new TestCommand.Failure(checker + " has failed\n" + text);
    }
  }

  /**
   * The negative control: the checker must fail, name each of the parts, and spare the old file.
   */
  void requirePlanted(String checker, String oldFile, String... parts) {
    if (hasPassed || !Stream.of(parts).allMatch(text::contains) || text.contains(oldFile)) {
      throw new TestCommand.Failure(
          checker + " has not found just the mistakes that are planted in new files\n" + text);
    }
  }
}
