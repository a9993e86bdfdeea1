package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.quorate.client.Session;
import io.quorate.testing.QuorateExtension;
import io.quorate.testing.TestKeyspace;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** If this breaks, an application on Spring Boot 3 cannot use the published artifacts. */
@SpringBootTest
@ExtendWith(QuorateExtension.class)
class ShopTest {
  private static TestKeyspace keyspace;

  @Autowired private Session session;

  @BeforeAll
  static void createTables(TestKeyspace forThisClass) {
    keyspace = forThisClass;
    keyspace.execute("CREATE TABLE orders (id int PRIMARY KEY, item text)");
  }

  @DynamicPropertySource
  static void connect(DynamicPropertyRegistry properties) {
    properties.add("shop.contact-point", () -> "127.0.0.1:" + keyspace.contactPoint().getPort());
    properties.add("shop.keyspace", () -> keyspace.name());
  }

  @Test
  void anOrderIsStored() {
    session.execute("INSERT INTO orders (id, item) VALUES (?, ?)", 1, "lamp");
    assertThat(keyspace.execute("SELECT item FROM orders"))
        .extracting(row -> row.getString("item"))
        .containsExactly("lamp");
  }

  @Test
  void theApplicationKeepsItsJavaAndItsLibraries() {
    assertThat(Runtime.version().feature()).isEqualTo(17);
    assertThat(Channel.class.getPackage().getImplementationVersion()).startsWith("4.1.");
    for (String ofTheServer :
        new String[] {
          "logback.xml",
          "io/quorate/node/Node.class",
          "software/amazon/awssdk/services/s3/S3Client.class",
          "org/bouncycastle/asn1/ASN1Object.class"
        }) {
      assertThat(getClass().getClassLoader().getResource(ofTheServer)).as(ofTheServer).isNull();
    }
  }
}
