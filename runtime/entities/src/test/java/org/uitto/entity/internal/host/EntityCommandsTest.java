package org.uitto.entity.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityCommand;

class EntityCommandsTest {
    @Test
    void everyCommandIsDefined() {
        Set<Class<?>> commands = new ClassFileImporter()
                        .importUrl(EntityCommand.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation())
                        .stream()
                        .filter(type -> !type.isInterface() && type.isAssignableTo(EntityCommand.class))
                        .map(JavaClass::reflect)
                        .collect(Collectors.toSet());

        assertEquals(commands, EntityCommands.definedClasses());
    }
}
