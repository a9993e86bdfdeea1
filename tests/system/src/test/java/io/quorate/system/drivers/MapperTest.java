package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.mapper.MapperBuilder;
import com.datastax.oss.driver.api.mapper.annotations.CqlName;
import com.datastax.oss.driver.api.mapper.annotations.Dao;
import com.datastax.oss.driver.api.mapper.annotations.DaoFactory;
import com.datastax.oss.driver.api.mapper.annotations.Delete;
import com.datastax.oss.driver.api.mapper.annotations.Entity;
import com.datastax.oss.driver.api.mapper.annotations.Increment;
import com.datastax.oss.driver.api.mapper.annotations.Insert;
import com.datastax.oss.driver.api.mapper.annotations.Mapper;
import com.datastax.oss.driver.api.mapper.annotations.PartitionKey;
import com.datastax.oss.driver.api.mapper.annotations.Select;
import com.datastax.oss.driver.api.mapper.annotations.Update;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, applications with the mapper of Apache's Java driver do not work. */
@ExtendWith(SharedNode.Extension.class)
@Tag("soak")
public class MapperTest {
  @TempDir Path directory;

  /** A user, whose name is unique. */
  @Entity
  @CqlName("users")
  @NullUnmarked
  public static class User {
    @PartitionKey private String name;
    private String email;

    public User() {}

    User(String name, String email) {
      this.name = name;
      this.email = email;
    }

    public String getName() {
      return name;
    }

    public void setName(String name) {
      this.name = name;
    }

    public String getEmail() {
      return email;
    }

    public void setEmail(String email) {
      this.email = email;
    }
  }

  /** The number of visits to a page. */
  @Entity
  @CqlName("pages")
  @NullUnmarked
  public static class Page {
    @PartitionKey private String path;
    private long visits;

    public String getPath() {
      return path;
    }

    public void setPath(String path) {
      this.path = path;
    }

    public long getVisits() {
      return visits;
    }

    public void setVisits(long visits) {
      this.visits = visits;
    }
  }

  /** The statements of the application. */
  @Dao
  public interface Users {
    /** Returns the user that has this name already. */
    @Insert(ifNotExists = true)
    @Nullable User register(User user);

    @Update(ifExists = true)
    boolean update(User user);

    @Update(customIfClause = "email = :expected")
    boolean update(User user, @CqlName("expected") String expected);

    @Delete(ifExists = true)
    boolean delete(User user);

    @Select
    @Nullable User find(String name);

    @Increment(entityClass = Page.class)
    void visit(String path, long visits);

    @Select
    @Nullable Page page(String path);
  }

  /** The mapper, whose implementation is generated. */
  @Mapper
  public interface Shop {
    @DaoFactory
    Users users();
  }

  @Test
  void namesAreUniqueAndVisitsAreCounted() throws Exception {
    try (URLClassLoader generated = generate();
        CqlSession session = Clients.apache(SharedNode.ADDRESS).build()) {
      session.execute(
          "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 1}");
      session.execute("USE shop");
      session.execute("CREATE TABLE users (name text PRIMARY KEY, email text)");
      session.execute("CREATE TABLE pages (path text PRIMARY KEY, visits counter)");
      Object builder =
          generated
              .loadClass("io.quorate.system.drivers.MapperTest_ShopBuilder")
              .getConstructor(CqlSession.class)
              .newInstance(session);
      Users users = ((Shop) ((MapperBuilder<?>) builder).build()).users();
      User anna = new User("anna", "anna@example.org");
      assertThat(users.register(anna)).isNull();
      assertThat(users.register(new User("anna", "other@example.org")))
          .isNotNull()
          .extracting(User::getEmail)
          .isEqualTo("anna@example.org");
      User moved = new User("anna", "anna@example.net");
      assertThat(users.update(moved, "other@example.org")).isFalse();
      assertThat(users.update(moved, "anna@example.org")).isTrue();
      assertThat(users.update(new User("ben", "ben@example.org"))).isFalse();
      assertThat(users.find("ben")).isNull();
      assertThat(users.delete(moved)).isTrue();
      assertThat(users.delete(moved)).isFalse();

      users.visit("/", 2);
      users.visit("/", 3);
      assertThat(users.page("/")).isNotNull().extracting(Page::getVisits).isEqualTo(5L);
    }
  }

  /** Generates and compiles the implementation of the mapper, as the build of an application. */
  private URLClassLoader generate() throws Exception {
    Path classes = Files.createDirectory(directory.resolve("classes"));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter messages = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      boolean isCompiled =
          compiler
              .getTask(
                  messages,
                  files,
                  null,
                  List.of(
                      "-processor",
                      "com.datastax.oss.driver.internal.mapper.processor.MapperProcessor",
                      "-d",
                      classes.toString()),
                  null,
                  files.getJavaFileObjects(
                      Path.of("src/test/java/io/quorate/system/drivers/MapperTest.java")))
              .call();
      assertThat(isCompiled).as(messages.toString()).isTrue();
    }
    return new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
  }
}
