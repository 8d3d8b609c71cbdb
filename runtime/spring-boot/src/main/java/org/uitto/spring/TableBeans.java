package org.uitto.spring;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ClassPathScanningCandidateComponentProvider;
import org.springframework.core.ResolvableType;
import org.springframework.core.type.filter.AnnotationTypeFilter;
import org.springframework.util.ClassUtils;
import org.uitto.entity.Table;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;

/** Finds the tables in the application's packages, and provides their {@link Records} and {@link BlockingRecords} as beans. */
final class TableBeans implements BeanDefinitionRegistryPostProcessor {
    private final ConfigurableApplicationContext context;
    private List<Class<?>> tables = List.of();

    TableBeans(ConfigurableApplicationContext context) {
        this.context = context;
    }

    Class<?>[] tables() {
        return tables.toArray(Class<?>[]::new);
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        BeanFactory beans = context.getBeanFactory();
        if (AutoConfigurationPackages.has(beans)) {
            tables = scan(AutoConfigurationPackages.get(beans));
        }
        for (Class<?> table : tables) {
            String name = "uittoRecords." + table.getName();
            registry.registerBeanDefinition(
                    name,
                    define(
                            Records.class,
                            table,
                            () -> Records.of(beans.getBean(UittoNode.class).system(), table)));
            registry.registerBeanDefinition(
                    name + ".blocking",
                    define(
                            BlockingRecords.class,
                            table,
                            () -> beans.getBean(name, Records.class).blocking()));
        }
    }

    private List<Class<?>> scan(List<String> packages) {
        var scanner = new ClassPathScanningCandidateComponentProvider(false, context.getEnvironment()) {
            // Accepts any class, so that an invalid table is refused, and not ignored.
            @Override
            protected boolean isCandidateComponent(AnnotatedBeanDefinition definition) {
                return true;
            }
        };
        scanner.setResourceLoader(context);
        scanner.addIncludeFilter(new AnnotationTypeFilter(Table.class));
        return packages.stream()
                .flatMap(each -> scanner.findCandidateComponents(each).stream())
                .map(found -> Objects.requireNonNull(found.getBeanClassName()))
                .distinct()
                .sorted()
                .<Class<?>>map(name -> ClassUtils.resolveClassName(name, context.getClassLoader()))
                .toList();
    }

    /** A bean of the application with the same type takes precedence. */
    private static RootBeanDefinition define(Class<?> form, Class<?> table, Supplier<?> instance) {
        RootBeanDefinition definition = new RootBeanDefinition(form);
        definition.setTargetType(ResolvableType.forClassWithGenerics(form, table));
        definition.setInstanceSupplier(instance);
        definition.setFallback(true);
        definition.setDependsOn(UittoNode.BEAN);
        return definition;
    }
}
