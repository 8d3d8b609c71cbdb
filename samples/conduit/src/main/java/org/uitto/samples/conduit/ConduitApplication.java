package org.uitto.samples.conduit;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.servlet.config.annotation.CorsRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** The backend of Conduit, the blogging site that the RealWorld project specifies. */
@SpringBootApplication
public class ConduitApplication {
    public static void main(String[] args) {
        SpringApplication.run(ConduitApplication.class, args);
    }

    /** A front end may have any origin, because it sends its token in a header and not in a cookie. */
    @Bean
    WebMvcConfigurer crossOriginRequests() {
        return new WebMvcConfigurer() {
            @Override
            public void addCorsMappings(CorsRegistry registry) {
                registry.addMapping("/api/**").allowedMethods("*");
            }
        };
    }
}
