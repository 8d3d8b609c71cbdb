package org.uitto.spring;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AliasFor;

/**
 * A {@link SpringBootTest} whose application is a cluster of one node, on a free loopback port and with its data in a temporary directory.
 * It overrides the application's addresses, storage, TLS and backups. Tests that share a cached context share its entities, unless they set
 * {@link #deleteEntities} or {@link #freshNode}. With {@code uitto-testkit}, a bean of type {@link org.uitto.testkit.entity.TestClock} advances the time of scheduled procedures.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@SpringBootTest
@Import({TemporaryNodeSettings.class, TestClockConfiguration.class})
@ExtendWith({FreshNodeExtension.class, DeleteEntitiesExtension.class})
public @interface UittoTest {
    /** Returns whether {@link org.uitto.testkit.entity.EntityCleaner} empties all entity types before each test and its {@code @BeforeEach} methods. It needs JUnit Jupiter and {@code uitto-testkit}. */
    boolean deleteEntities() default false;

    /** Returns whether each test starts the application again, with no entities. It needs JUnit Jupiter. */
    boolean freshNode() default false;

    /** Returns further properties, as {@code key=value}. */
    @AliasFor(annotation = SpringBootTest.class)
    String[] properties() default {};

    /** Returns the configuration classes; by default, the application's. */
    @AliasFor(annotation = SpringBootTest.class)
    Class<?>[] classes() default {};

    /** Returns the web environment; by default, a server on a free port. */
    @AliasFor(annotation = SpringBootTest.class)
    SpringBootTest.WebEnvironment webEnvironment() default SpringBootTest.WebEnvironment.RANDOM_PORT;
}
