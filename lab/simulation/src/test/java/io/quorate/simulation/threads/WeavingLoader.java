package io.quorate.simulation.threads;

import java.net.URL;
import java.net.URLClassLoader;

/** Loads woven copies of the classes that its parent does not have. */
public final class WeavingLoader extends URLClassLoader {
  private final Weaver weaver = new Weaver(this::findResource, false);

  public WeavingLoader(URL[] classPath, ClassLoader parent) {
    super(classPath, parent);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    byte[] woven = weaver.weave(name.replace('.', '/'));
    return woven == null ? super.findClass(name) : defineClass(name, woven, 0, woven.length);
  }
}
