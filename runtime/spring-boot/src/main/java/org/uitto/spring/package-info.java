/** The Spring Boot starter; see {@code docs/guide/spring-boot.md}. */
@NullMarked
package org.uitto.spring;

import org.jspecify.annotations.NullMarked;
