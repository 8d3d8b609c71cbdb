package org.uitto.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.ConfigurationException;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Runs an operator command instead of the application, with the application's settings, if the first argument is {@code uitto}. */
final class OperatorCommandLauncher implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final String COMMAND = "org.uitto.tools.cli.OperatorCommand";

    /** The commands' exit code for invalid settings. */
    private static final int REFUSED = 3;

    /** Runs when the configuration files are loaded, but before the application's log takes standard output. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        // An option with a dot in its name is a property; no command has one. What follows "--" may be an entity id.
        List<String> arguments = new ArrayList<>(List.of(event.getArgs()));
        arguments
                .subList(0, arguments.contains("--") ? arguments.indexOf("--") : arguments.size())
                .removeIf(argument -> argument.matches("(?s)--[\\w-]+\\..*"));
        if (arguments.indexOf("uitto") == 0) {
            try {
                run(arguments.stream().skip(1).toArray(String[]::new), event);
            } catch (ConfigurationException e) {
                System.err.println(e.getMessage());
                System.exit(REFUSED);
            }
        }
    }

    private static void run(String[] arguments, ApplicationEnvironmentPreparedEvent event) {
        ClassLoader loader = event.getSpringApplication().getClassLoader();
        if (!ClassUtils.isPresent(COMMAND, loader)) {
            throw new ConfigurationException("The operator commands need the dependency org.uitto:uitto-cli.");
        }
        var logging = new LoggingInitializationContext(event.getEnvironment());
        LoggingSystem.get(loader).initialize(logging, "classpath:cli-logback.xml", null);
        Config settings = SpringSettings.read(event.getEnvironment(), loader);
        // The command would let system properties override the settings, which already have them in Spring's order.
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> SpringSettings.ROOTS.contains(name.split("\\.", 2)[0]))
                .forEach(System::clearProperty);
        ConfigFactory.invalidateCaches();
        Class<?> command = ClassUtils.resolveClassName(COMMAND, loader);
        var main = ClassUtils.getMethod(command, "main", String[].class, Config.class);
        ReflectionUtils.invokeMethod(main, null, arguments, settings);
    }
}
