package org.uitto;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.uitto.internal.census.NodeRequests;
import org.uitto.internal.hosting.ActorSystemEnvironment;
import org.uitto.log.Lineage;
import org.uitto.log.store.NotedNumber;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.BehaviorSerializabilityCheck;
import org.uitto.replicated.internal.behavior.DecidingBehavior;
import org.uitto.replicated.internal.behavior.DeterminismCheck;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.behavior.StateClassProvider;
import org.uitto.replicated.internal.behavior.StateReplacement;
import org.uitto.replicated.internal.behavior.StoredFormAdapter;
import org.uitto.replicated.internal.codec.EventAndStateRoundTripCheck;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.codec.PausePoint;
import org.uitto.replicated.internal.codec.SerializedEvent;
import org.uitto.replicated.internal.copy.Immutability;
import org.uitto.replicated.internal.effect.Decider;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.KeyScope;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.effect.PostCommitSideEffect;
import org.uitto.replicated.internal.effect.Step;
import org.uitto.replicated.internal.effect.Timer;
import org.uitto.replicated.internal.events.CommandDigest;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.events.OfflinePurge;
import org.uitto.replicated.internal.events.PageOutline;
import org.uitto.replicated.internal.events.RetainedPartPage;
import org.uitto.replicated.internal.memory.HeapMonitor;
import org.uitto.replicated.internal.messaging.MessageErasure;
import org.uitto.replicated.internal.messaging.MessageSettings;
import org.uitto.replicated.internal.messaging.MessageTable;
import org.uitto.replicated.internal.messaging.StashedAsks;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.Rejection;
import org.uitto.replicated.internal.proxy.CommandRouter;
import org.uitto.replicated.internal.release.ReleaseId;
import org.uitto.replicated.internal.session.CommandTimestampReader;
import org.uitto.replicated.internal.shared.SharedAddressing;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.replicated.internal.shared.SharedState;
import org.uitto.replicated.internal.shared.SharedStateMachine;
import org.uitto.replicated.internal.state.SnapshotCodec;
import org.uitto.replicated.internal.tracing.CommandTracer;

/** Enforces the package dependencies that docs/internals/architecture.md describes, for persistence and runtime. */
@AnalyzeClasses(
        packages = "org.uitto",
        importOptions = {DoNotIncludeTests.class, ArchitectureTest.DoNotIncludeTestJars.class})
class ArchitectureTest {
    static final class DoNotIncludeTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    // Included here so that the classes, which take seconds to import, are imported once.
    @ArchTest
    static final ArchTests PEKKO_INTERNALS = ArchTests.in(PekkoInternalsRules.class);

    @ArchTest
    static final ArchTests USER_CODE_GUARDS = ArchTests.in(UserCodeGuardRules.class);

    @ArchTest
    static final ArchTests PUBLIC_API = ArchTests.in(PublicApiRules.class);

    @ArchTest
    static final ArchTests CLASS_LOADING = ArchTests.in(ClassLoadingRules.class);

    /** From the bottom up. No layer depends on a later one. */
    private static final List<List<String>> LAYERS = List.of(
            List.of(
                    "org.uitto.kryo..",
                    "org.uitto.log..",
                    "org.uitto.journal..",
                    "org.uitto.snapshot..",
                    "org.uitto.history..",
                    "org.uitto.pieces.."),
            List.of("org.uitto.core.."),
            List.of("org.uitto.role.."),
            List.of("org.uitto.node.."),
            List.of("org.uitto.replicated.."),
            List.of("org.uitto.internal.."),
            List.of("org.uitto"));

    private static final Set<String> CLOCK_AND_RANDOM_METHODS = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.lang.Math.random",
            "java.time.Clock.systemUTC",
            "java.time.Clock.systemDefaultZone",
            "java.time.Instant.now",
            "java.time.LocalDateTime.now",
            "java.util.UUID.randomUUID");
    private static final Set<String> RANDOM_CLASSES =
            Set.of(Random.class.getName(), SplittableRandom.class.getName(), ThreadLocalRandom.class.getName());
    private static final String[] PLAIN_JAVA = {"java..", "org.jspecify.annotations", "org.apache.pekko.annotation"};

    @ArchTest
    static void noLayerDependsOnAHigherOne(JavaClasses all) {
        for (int layer = 0; layer < LAYERS.size() - 1; layer++) {
            String[] higher =
                    LAYERS.stream().skip(layer + 1L).flatMap(List::stream).toArray(String[]::new);
            LAYERS.get(layer).forEach(name -> independent(name, higher).check(all));
        }
    }

    /**
     * Each Java package counts separately, including the internal ones. A package that has both entry points and the types of
     * their signatures may use its own internal packages, which have no cycles among themselves.
     */
    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().matching("org.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAPackage("org.uitto.entity"), resideInAPackage("org.uitto.entity.internal.."))
            .ignoreDependency(
                    resideInAPackage("org.uitto.replicated"), resideInAPackage("org.uitto.replicated.internal.."))
            .ignoreDependency(resideInAPackage("org.uitto.testkit"), resideInAPackage("org.uitto.testkit.internal.."))
            .ignoreDependency(
                    resideInAPackage("org.uitto.journal.segment"),
                    resideInAPackage("org.uitto.journal.segment.internal.."));

    @ArchTest
    static final ArchRule CORE_IS_PLAIN_JAVA = plainJava("org.uitto.core..", "org.uitto.log", "org.uitto.log.internal");

    @ArchTest
    static final ArchRule CORE_USES_NO_CLOCK_RANDOMNESS_THREAD_OR_IO = noClasses()
            .that()
            .resideInAPackage("org.uitto.core..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "java.time..", "java.util.concurrent..", "java.util.random..", "java.io..", "java.net..")
                    .or(belongToAnyOf(Thread.class, ThreadLocal.class, Random.class, SplittableRandom.class)));

    @ArchTest
    static final ArchRule LOG_VALUES_ARE_PLAIN_JAVA = plainJava("org.uitto.log", "org.uitto.log.internal");

    @ArchTest
    static final ArchRule LOG_VALUES_USE_NO_CLOCK_OR_RANDOMNESS = noClasses()
            .that()
            .resideInAnyPackage("org.uitto.log", "org.uitto.log.internal")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.time..", "java.util.random.."));

    @ArchTest
    static final ArchRule LOG_STORE_USES_NO_CLOCK_OR_RANDOMNESS = noClasses()
            .that()
            .resideInAPackage("org.uitto.log.store")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.util.random..")
                    .or(belongToAnyOf(Clock.class, Instant.class, LocalDateTime.class, Random.class)))
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");

    /** The simulation must control both. */
    @ArchTest
    static final ArchRule TIME_AND_RANDOMNESS_ARE_INJECTED = noClasses()
            .that()
            .resideInAnyPackage(
                    "org.uitto.core..",
                    "org.uitto.role..",
                    "org.uitto.replicated..",
                    "org.uitto.internal.hosting",
                    "org.uitto.internal.types",
                    "org.uitto.internal.admin",
                    "org.uitto.backup..",
                    "org.uitto.recovery..",
                    "org.uitto.balance..")
            .and()
            .doNotBelongToAnyOf(ActorSystemEnvironment.class)
            .should()
            .accessTargetWhere(DescribedPredicate.<JavaAccess<?>>describe(
                    "reads a clock or a random generator",
                    access -> CLOCK_AND_RANDOM_METHODS.contains(
                                    access.getTargetOwner().getName() + "." + access.getName())
                            || RANDOM_CLASSES.contains(access.getTargetOwner().getName())));

    @ArchTest
    static final ArchRule KRYO_IS_STANDALONE = usesOnly("org.uitto.kryo..", "org.uitto.failure..");

    @ArchTest
    static final ArchRule JOURNAL_IS_INDEPENDENT_OF_RAFT = usesOnly(
            "org.uitto.journal..",
            "org.uitto.folder..",
            "org.uitto.damage",
            "org.uitto.owner",
            "org.uitto.failure..",
            "org.uitto.text..");

    @ArchTest
    static final ArchRule LOG_STORE_IS_INDEPENDENT_OF_PLUGINS = usesOnly(
            "org.uitto.log.store..",
            "org.uitto.log",
            "org.uitto.log.internal",
            "org.uitto.kryo",
            "org.uitto.platform",
            "org.uitto.damage",
            "org.uitto.text..");

    @ArchTest
    static final ArchRule EVENT_LOOP_IS_STANDALONE =
            plainJava("org.uitto.loop..", "scala..", "com.typesafe.config", "org.apache.pekko..");

    @ArchTest
    static final ArchRule WIRE_IS_INDEPENDENT_OF_REPLICATED_ACTORS =
            independent("org.uitto.wire..", "org.uitto.replicated..", "org.uitto.internal..", "org.uitto");

    @ArchTest
    static final ArchRule REPLICATED_ACTORS_ARE_INDEPENDENT_OF_RAFT_RULES =
            independent("org.uitto.replicated..", "org.uitto.core..", "org.uitto.node..");

    @ArchTest
    static final ArchRule ENTITIES_ARE_INDEPENDENT_OF_RAFT = independent(
            "org.uitto.entity..", "org.uitto.core..", "org.uitto.role..", "org.uitto.node..", "org.uitto.log..");

    /** Applications receive a {@link Lineage} too, through {@code LineageAware}. */
    @ArchTest
    static final ArchRule LEASES_ARE_INDEPENDENT_OF_RAFT = noClasses()
            .that()
            .resideInAPackage("org.uitto.lease..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("org.uitto.core..", "org.uitto.role..", "org.uitto.node..", "org.uitto.log..")
                            .and(not(belongToAnyOf(Lineage.class))));

    /** Continuous backups and daemon processes hold leases without this optional library. */
    @ArchTest
    static final ArchRule ONLY_PEKKOS_LEASE_NEEDS_PEKKO_COORDINATION = noClasses()
            .that()
            .haveNameNotMatching("org\\.uitto\\.lease\\.(ReplicatedLease|LeaseTimeouts)")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.pekko.coordination..");

    /** Optional features and their libraries must not be needed by the rest. */
    @ArchTest
    static void optionalPackagesAreUsedOnlyWhereAllowed(JavaClasses all) {
        Stream.of(
                        usedOnlyIn(List.of("org.uitto.wire..")),
                        usedOnlyIn(List.of("org.uitto.testkit..")),
                        usedOnlyIn(List.of("org.uitto.loop..")),
                        usedOnlyIn(
                                List.of("org.uitto.lease..", "org.apache.pekko.coordination.."), "org.uitto.daemon.."),
                        usedOnlyIn(List.of("org.uitto.daemon..")),
                        usedOnlyIn(List.of("org.uitto.scaladsl..")),
                        usedOnlyIn(List.of("org.uitto.query..")),
                        usedOnlyIn(
                                List.of("org.uitto.entity.."),
                                "org.uitto.events..",
                                "org.uitto.projection..",
                                "org.uitto.query..",
                                "org.uitto.scaladsl..",
                                "org.uitto.testkit.."),
                        usedOnlyIn(
                                List.of("org.uitto.events..", "org.uitto.projection.."),
                                "org.uitto.query..",
                                "org.uitto.testkit.."),
                        usedOnlyIn(List.of("org.apache.pekko.projection.."), "org.uitto.projection.."),
                        usedOnlyIn(List.of("org.uitto.entity.importing..")),
                        usedOnlyIn(
                                List.of("org.uitto.journal.query..", "org.apache.pekko.persistence.query.."),
                                "org.uitto.entity.importing..",
                                "org.uitto.query.."),
                        usedOnlyIn(List.of("org.uitto.metrics..", "io.micrometer..")),
                        usedOnlyIn(List.of("org.uitto.tracing..", "io.opentelemetry..")))
                .forEach(rule -> rule.check(all));
    }

    /** The exceptions are the contract of a state machine, what entities implement it with, the formats that backups read, and tracing. */
    @ArchTest
    static final ArchRule INTERNALS_OF_REPLICATED_ACTORS_ARE_ENCAPSULATED = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "org.uitto.replicated..",
                    "org.uitto",
                    "org.uitto.internal..",
                    "org.uitto.events..",
                    "org.uitto.testkit..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.uitto.replicated.internal..")
                    .and(not(resideInAPackage("org.uitto.replicated.internal.machine")))
                    .and(not(resideInAPackage("org.uitto.replicated.internal.idempotency")))
                    .and(not(resideInAPackage("org.uitto.replicated.internal.part")))
                    .and(not(belongToAnyOf(
                            PageOutline.class,
                            CommandDigest.class,
                            OfflinePurge.class,
                            RetainedPartPage.class,
                            SharedLog.class,
                            SharedAddressing.class,
                            SnapshotCodec.class,
                            ReleaseId.class,
                            CommandTimestampReader.class,
                            HandlerRunner.class,
                            DeterminismCheck.class,
                            AppliedEvent.class,
                            NumberedEvent.class,
                            Life.class,
                            StateReplacement.class,
                            StoredFormAdapter.class,
                            StateClassProvider.class,
                            KeyedCommand.class,
                            KeyScope.class,
                            MessageTable.class,
                            MessageSettings.class,
                            MessageErasure.class,
                            StashedAsks.class,
                            Rejection.class,
                            ErrorCode.class,
                            PostCommitSideEffect.class,
                            EventPageSource.class,
                            EventReader.class,
                            Timer.class,
                            Decision.class,
                            Decider.class,
                            DecidingBehavior.class,
                            Step.class,
                            BehaviorSerializabilityCheck.class,
                            MutableStateCopier.class,
                            EventAndStateRoundTripCheck.class,
                            SerializedEvent.class,
                            Immutability.class,
                            CommandRouter.class,
                            ProxyInput.GetLocalToken.class,
                            ProxyInput.LocalToken.class,
                            HeapMonitor.class,
                            PausePoint.class,
                            SlicesMovedException.class,
                            CommandTracer.class))));

    /** Apart from the serializers, only the classes that name a proxy or send to a possibly older peer know the old forms. */
    @ArchTest
    static final ArchRule COMPATIBILITY_STAYS_AT_THE_EDGE = noClasses()
            .that()
            .resideOutsideOfPackages("..internal.compatibility", "..internal.serialization", "org.uitto.testkit..")
            .and()
            .haveNameNotMatching(".*\\.(Proxies|AdminClient|LeaderNotifier|EventAndReplySizeLimits|GroupMemoryLimit)")
            .should()
            .dependOnClassesThat(resideInAPackage("..internal.compatibility"));

    /** The envelope of Raft messages is in a lower layer. Its padding only announces the field with the sender's version. */
    @ArchTest
    static final ArchRule ONLY_OLD_FORMATS_USE_VARINT_PADDING = noClasses()
            .that()
            .resideOutsideOfPackage("..internal.compatibility")
            .and()
            .doNotHaveSimpleName("EnvelopeCodec")
            .should()
            .dependOnClassesThat(belongToAnyOf(NotedNumber.class));

    @ArchTest
    static final ArchRule MESSAGES_ARE_NOT_RECOGNIZED_BY_TEXT = noClasses()
            .that()
            .resideInAnyPackage(
                    "..replicated.internal.(protocol|serialization|proxy|release|replica|session|memory)",
                    "org.uitto.role..")
            .should()
            .callMethod(String.class, "startsWith", String.class)
            .orShould()
            .callMethod(String.class, "contains", CharSequence.class)
            .orShould()
            .dependOnClassesThat(resideInAPackage("java.util.regex"));

    /** A modular application does not open its packages to the nested modules. The exceptions open classes of the JDK or Uitto. */
    @ArchTest
    static final ArchRule APPLICATIONS_ARE_OPENED_BY_PRIVATE_ACCESS = noClasses()
            .that()
            .resideInAnyPackage(
                    "org.uitto.replicated..", "org.uitto.entity..", "org.uitto.events..", "org.uitto.testkit..")
            .and()
            .haveNameNotMatching(".*\\.(SpawnedBehavior|RandomSeeder)(\\$.*)?")
            .should()
            .callMethodWhere(target(nameMatching("(try)?[sS]etAccessible|privateLookupIn")));

    /** The replica reaches the parts of a shared log through the interface {@code Parts}. Its context only creates them. */
    @ArchTest
    static final ArchRule THE_REPLICA_HAS_ONE_INTERFACE_FOR_PARTS = classes()
            .that()
            .resideOutsideOfPackage("..replicated.internal.shared")
            .should(new ArchCondition<>("use a shared log's state machine and state only to create them") {
                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    type.getDirectDependenciesFromSelf().stream()
                            .filter(use -> belongToAnyOf(SharedStateMachine.class, SharedState.class)
                                    .test(use.getTargetClass()))
                            .filter(use ->
                                    use.convertTo(JavaConstructorCall.class).isEmpty())
                            .forEach(use -> events.add(SimpleConditionEvent.violated(use, use.getDescription())));
                }
            });

    /** Only the census knows which nodes understand these requests, and what a missing reply means. */
    @ArchTest
    static final ArchRule ONLY_THE_CENSUS_ASKS_FOR_STORED_GROUPS = noClasses()
            .that()
            .resideOutsideOfPackage("org.uitto.internal.census")
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "is a request of the census",
                    call -> call.getTargetOwner().isAssignableTo(NodeRequests.class)
                            && Set.of("storedGroups", "clusterName").contains(call.getName())));

    @ArchTest
    static final ArchRule NO_CATCH_ALL_PACKAGES =
            noClasses().should().resideInAnyPackage("..util..", "..common..", "..impl..");

    @ArchTest
    static final ArchRule NO_CATCH_ALL_CLASSES =
            noClasses().should().haveNameMatching(".*(Utils?|Helper|(?<!Trust)Manager|Impl)");

    private static ArchRule independent(String name, String... others) {
        return noClasses().that().resideInAPackage(name).should().dependOnClassesThat(resideInAnyPackage(others));
    }

    private static ArchRule plainJava(String name, String... allowed) {
        return classes()
                .that()
                .resideInAPackage(name)
                .should()
                .onlyDependOnClassesThat(resideInAPackage(name)
                        .or(resideInAnyPackage(PLAIN_JAVA))
                        .or(resideInAnyPackage(allowed)));
    }

    /** Restricts the packages of Uitto that {@code name} uses. */
    private static ArchRule usesOnly(String name, String... allowed) {
        return noClasses()
                .that()
                .resideInAPackage(name)
                .should()
                .dependOnClassesThat(resideInAPackage("org.uitto..")
                        .and(not(resideInAPackage(name).or(resideInAnyPackage(allowed)))));
    }

    private static ArchRule usedOnlyIn(List<String> names, String... users) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(
                        Stream.concat(names.stream(), Arrays.stream(users)).toArray(String[]::new))
                .should()
                .dependOnClassesThat(resideInAnyPackage(names.toArray(String[]::new)));
    }
}
