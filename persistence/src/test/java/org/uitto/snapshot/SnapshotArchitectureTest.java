package org.uitto.snapshot;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.FileDirectory;

@AnalyzeClasses(packages = "org.uitto.snapshot", importOptions = DoNotIncludeTests.class)
final class SnapshotArchitectureTest {
    /** Shared with the journal, in whose package they were released. */
    private static final DescribedPredicate<JavaClass> FILE_ACCESS =
            JavaClass.Predicates.belongToAnyOf(Directory.class, DataFile.class, FileDirectory.class);

    @ArchTest
    static final ArchRule SNAPSHOT_STORE_IS_STANDALONE = noClasses()
            .that()
            .resideInAPackage("org.uitto.snapshot..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.uitto..")
                    .and(DescribedPredicate.not(resideInAnyPackage(
                                    "org.uitto.snapshot..", "org.uitto.folder..", "org.uitto.damage", "org.uitto.owner")
                            .or(FILE_ACCESS))));

    @ArchTest
    static final ArchRule THE_ENGINE_IS_PLAIN_JAVA = noClasses()
            .that()
            .resideInAPackage("org.uitto.snapshot..")
            .and()
            .doNotHaveSimpleName("FileSnapshotStore")
            .and()
            .doNotHaveSimpleName("SnapshotCodec")
            .and()
            .doNotHaveSimpleName("SnapshotSettings")
            .and()
            .areTopLevelClasses()
            .should()
            .dependOnClassesThat(DescribedPredicate.not(resideInAnyPackage(
                            "java..",
                            "org.jspecify..",
                            "org.uitto.snapshot..",
                            "org.uitto.folder..",
                            "org.uitto.damage")
                    .or(FILE_ACCESS)));
}
