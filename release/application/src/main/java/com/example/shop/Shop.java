package com.example.shop;

import io.quorate.client.Session;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
class Shop {
  @Bean
  Session session(
      @Value("${shop.contact-point}") String contactPoint,
      @Value("${shop.keyspace}") String keyspace) {
    return Session.builder().contactPoint(contactPoint).keyspace(keyspace).build();
  }
}
