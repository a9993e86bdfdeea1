package io.quorate.environment;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Receives the result of an operation: a value or a failure. One of the two methods is called,
 * once. The operation says on which thread.
 *
 * <p>A result is a call and not an object, so that requests allocate nothing for it.
 *
 * @param <F> describes failures that are expected, such as a full disk. Bugs are exceptions
 */
public interface Callback<T, F> {
  void succeeded(T value);

  void failed(F failure);

  /** Returns a callback that consists of two functions. */
  static <T, F> Callback<T, F> of(Consumer<? super T> succeeded, Consumer<? super F> failed) {
    return new Callback<>() {
      @Override
      public void succeeded(T value) {
        succeeded.accept(value);
      }

      @Override
      public void failed(F failure) {
        failed.accept(failure);
      }
    };
  }

  /** Returns a callback that passes the result on to this one, in a task of a shard. */
  default Callback<T, F> on(Shard shard) {
    return of(
        value -> shard.execute(() -> succeeded(value)),
        failure -> shard.execute(() -> failed(failure)));
  }

  /** Returns a callback that converts its value, and passes the result on to this one. */
  default <S> Callback<S, F> from(Function<? super S, ? extends T> conversion) {
    return new Callback<>() {
      @Override
      public void succeeded(S value) {
        Callback.this.succeeded(conversion.apply(value));
      }

      @Override
      public void failed(F failure) {
        Callback.this.failed(failure);
      }
    };
  }

  /**
   * Returns the callback of an earlier step: its value goes to the next step, and a failure here.
   */
  default <S> Callback<S, F> onSuccess(Consumer<? super S> next) {
    return of(next, this::failed);
  }

  /** Returns a callback that runs a task in either case, and then passes the result on. */
  default Callback<T, F> runningFirst(Runnable task) {
    return of(
        value -> {
          task.run();
          succeeded(value);
        },
        failure -> {
          task.run();
          failed(failure);
        });
  }

  /** Returns a callback that runs a task in either case. */
  static <T, F> Callback<T, F> ended(Runnable then) {
    return of(value -> then.run(), failure -> then.run());
  }
}
