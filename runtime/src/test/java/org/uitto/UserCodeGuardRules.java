package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.TryCatchBlock;
import com.tngtech.archunit.junit.ArchTest;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;

/** Application code is guarded in one way: {@code catch (Throwable e)} and {@link ApplicationExceptionPolicy}. */
class UserCodeGuardRules {
    private static final List<String> PACKAGES = List.of(
            "org.uitto.replicated", "org.uitto.entity", "org.uitto.kryo", "org.uitto.lease", "org.uitto.events");

    private static final String REMEDY = "catch Throwable and pass it to ApplicationExceptionPolicy.contain in";

    @ArchTest
    static void noCatchClauseListsErrors(JavaClasses classes) {
        assertEquals(List.of(), methodsWith(classes, (_, block) -> catches(block, StackOverflowError.class)), REMEDY);
    }

    @ArchTest
    static void aTryAroundAHandlerCatchesEverything(JavaClasses classes) {
        Set<String> handlers = Set.of(CommandHandler.class.getName(), EventHandler.class.getName());

        assertEquals(
                List.of(),
                methodsWith(
                        classes,
                        (_, block) -> catches(block, RuntimeException.class)
                                && !catches(block, Throwable.class)
                                && block.getAccessesContainedInTryBlock().stream()
                                        .anyMatch(call -> handlers.contains(
                                                call.getTargetOwner().getName()))),
                REMEDY);
    }

    @ArchTest
    static void noCatchClauseSwallowsErrorsOfTheJvm(JavaClasses classes) {
        assertEquals(
                List.of(),
                methodsWith(
                        classes,
                        (method, block) -> catches(block, Throwable.class)
                                && method.getMethodCallsFromSelf().stream()
                                        .noneMatch(call -> call.getTargetOwner()
                                                        .isEquivalentTo(ApplicationExceptionPolicy.class)
                                                || call.getName().equals("addSuppressed"))), // try-with-resources
                REMEDY);
    }

    private static boolean catches(TryCatchBlock block, Class<? extends Throwable> type) {
        return block.getCaughtThrowables().stream().anyMatch(caught -> caught.isEquivalentTo(type));
    }

    private static List<String> methodsWith(JavaClasses classes, BiPredicate<JavaCodeUnit, TryCatchBlock> isWrong) {
        return classes.stream()
                .filter(type -> PACKAGES.stream().anyMatch(type.getPackageName()::startsWith))
                .map(JavaClass::getCodeUnits)
                .flatMap(Set::stream)
                .filter(method -> method.getTryCatchBlocks().stream().anyMatch(block -> isWrong.test(method, block)))
                .map(JavaCodeUnit::getFullName)
                .sorted()
                .toList();
    }
}
