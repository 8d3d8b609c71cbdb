package org.uitto.samples.tickets;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.uitto.entity.Entity;

/** A service that sells tickets for shows. */
@SpringBootApplication
public class TicketsApplication {
    public static void main(String[] args) {
        SpringApplication.run(TicketsApplication.class, args);
    }

    @Bean
    Entity<Show.Command, ?> shows() {
        return Entity.of(Show.KEY, _ -> new Show()).withViews(Show.ON_SALE);
    }

    @Bean
    Entity<Customer.Command, ?> customers() {
        return Entity.of(Customer.KEY, _ -> new Customer());
    }
}
