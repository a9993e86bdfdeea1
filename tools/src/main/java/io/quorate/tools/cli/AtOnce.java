package io.quorate.tools.cli;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Blocking work for several nodes or clients, each on a virtual thread of its own. */
public final class AtOnce {
  private AtOnce() {}

  /** Returns the results in the order of the inputs. */
  public static <T, R> List<R> map(List<T> inputs, Function<T, R> work) {
    List<CompletableFuture<R>> results =
        inputs.stream()
            .map(each ->
                CompletableFuture.supplyAsync(() -> work.apply(each), Thread::startVirtualThread))
            .toList();
    return results.stream().map(CompletableFuture::join).toList();
  }
}
