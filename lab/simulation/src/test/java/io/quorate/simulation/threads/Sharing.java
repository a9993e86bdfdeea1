package io.quorate.simulation.threads;

import java.util.concurrent.Future;

/** The meaning of an object of a library for the threads that use it. Libraries are not woven. */
enum Sharing {
  /** A collection that is not thread-safe, such as a {@code HashMap}. It is one variable. */
  PLAIN,
  /** An atomic variable or a concurrent collection. Each use acquires, and an update releases. */
  CONCURRENT,
  /** A cache of Caffeine, or a view of one. All of them count as one concurrent collection. */
  CACHE,
  /** The result of a task. It is after the ends of all tasks that have a result. */
  FUTURE,
  /** An immutable object, a view, or an object of a woven class. */
  NONE;

  private static final ClassValue<Sharing> OF_CLASS =
      new ClassValue<>() {
        @Override
        protected Sharing computeValue(Class<?> type) {
          String name = type.getName();
          if (Future.class.isAssignableFrom(type)) {
            return FUTURE;
          } else if (name.contains(".caffeine.")) {
            return CACHE;
          } else if (name.matches(
              "java.util.(concurrent|Collections.Synchronized).*|org.jctools.*")) {
            return CONCURRENT;
          }
          return name.matches("java\\.util\\.\\w+") ? PLAIN : NONE;
        }
      };

  static Sharing of(Object object) {
    return object == null ? NONE : OF_CLASS.get(object.getClass());
  }
}
