package org.uitto.laboratory.demo;

import static org.junit.jupiter.api.Assertions.fail;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.JavascriptException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A headless Chromium with a fresh profile. */
public final class Browser implements AutoCloseable {
    private static final List<Path> PROGRAMS = List.of(
            Path.of("/usr/bin/chromium"), Path.of("/usr/bin/chromium-browser"), Path.of("/usr/bin/google-chrome"));
    private static final List<Path> DRIVERS = List.of(
            Path.of("/usr/bin/chromedriver"),
            Path.of("/usr/lib/chromium/chromedriver"),
            Path.of("/usr/lib/chromium-browser/chromedriver"));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Returns the reason why no browser is available, or empty if one is. */
    public static Optional<String> unavailableReason() {
        if (found(PROGRAMS).isPresent() && found(DRIVERS).isPresent()) {
            return Optional.empty();
        }
        return Optional.of("no Chromium with its driver is installed (Debian: chromium, chromium-driver); looked for "
                + PROGRAMS + " and " + DRIVERS);
    }

    private static Optional<File> found(List<Path> places) {
        return places.stream().filter(Files::isExecutable).map(Path::toFile).findFirst();
    }

    /** Starts a browser. */
    public static Browser start() {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(found(PROGRAMS).orElseThrow());
        options.addArguments(
                "--headless=new",
                "--no-sandbox", // Chromium refuses to use its sandbox as root, the usual user in a container.
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--hide-scrollbars",
                "--force-color-profile=srgb",
                "--no-first-run",
                "--window-size=1280,800");
        options.setAcceptInsecureCerts(true); // The tests' servers have their own CA.
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(found(DRIVERS).orElseThrow())
                .usingAnyFreePort()
                .build();
        return new Browser(new ChromeDriver(service, options));
    }

    void open(String url) {
        driver.get(url);
    }

    /** Opens a page, retrying until the node serves it. */
    public void openWhenServed(String url) {
        await("the page at " + url, () -> {
            try {
                open(url);
                return text("document.title").contains("Uitto");
            } catch (WebDriverException _) {
                return false;
            }
        });
    }

    /** Presses keys, wherever the focus is. */
    public void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** Pastes {@code text} from the clipboard into the focused field. */
    void paste(String text) {
        run(
                "document.addEventListener('copy', event => { event.preventDefault();"
                        + " event.clipboardData.setData('text/plain', arguments[0]); }, { once: true })",
                text);
        new Actions(driver)
                .keyDown(Keys.CONTROL)
                .sendKeys("cv")
                .keyUp(Keys.CONTROL)
                .perform();
    }

    void reload() {
        driver.navigate().refresh();
    }

    /** Runs {@code javascript} as a function body and returns its result. */
    @Nullable
    Object run(String javascript, Object... arguments) {
        return driver.executeScript(javascript, arguments);
    }

    /** Evaluates {@code expression} as a string. */
    public String text(String expression) {
        return String.valueOf(run("return " + expression));
    }

    /** Evaluates {@code expression} as an integer. */
    public long number(String expression) {
        return Long.parseLong(text(expression));
    }

    /** Waits until {@code expression} is true. */
    public void await(String expression) {
        await(expression, () -> {
            try {
                return Boolean.TRUE.equals(run("return Boolean(" + expression + ")"));
            } catch (JavascriptException | StaleElementReferenceException _) {
                return false; // Not yet.
            }
        });
    }

    /** Waits for {@code condition}. */
    void await(String what, BooleanSupplier condition) {
        try {
            waitAtMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(condition::getAsBoolean);
        } catch (ConditionTimeoutException _) {
            String page = text("document.body.innerText") + "\nIts console: " + errors();
            fail("Timed out on " + driver.getCurrentUrl() + " waiting for: " + what + "\nPage text: "
                    + page.replaceAll("[^\\p{ASCII}]", "?")); // Non-ASCII characters made the test runner hang.
        }
    }

    /**
     * Returns the console warnings and errors since the last call. Connection failures are excluded: the browser logs
     * them whenever a node is down.
     */
    public List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .filter(message -> !message.contains("net::ERR_") && !message.contains("WebSocket connection to"))
                .toList();
    }

    /** Saves a screenshot in light mode, with a viewport of the given size in CSS pixels. */
    public void screenshot(Path file, int width, int height) throws IOException {
        screenshot(file, width, height, "light");
    }

    /** Saves a screenshot in the color scheme {@code light} or {@code dark}. */
    public void screenshot(Path file, int width, int height, String scheme) throws IOException {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", scheme),
                                Map.of("name", "prefers-reduced-motion", "value", "no-preference"))));
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        await("document.fonts.status == 'loaded'");
        // Charts adapt to the new size when they are redrawn, once a second.
        LockSupport.parkNanos(Duration.ofMillis(1500).toNanos());
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
