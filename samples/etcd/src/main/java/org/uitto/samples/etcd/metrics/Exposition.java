package org.uitto.samples.etcd.metrics;

/** A response in the Prometheus text format, while it is being written. Not thread-safe. */
public final class Exposition {
    /** The content type of the format. */
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder text = new StringBuilder();

    /** Writes a gauge without labels. */
    public void gauge(String name, Number value) {
        family(name, "gauge").sample(name, "", value);
    }

    /** Writes a counter without labels. */
    public void counter(String name, Number value) {
        family(name, "counter").sample(name, "", value);
    }

    /** Writes a gauge that is always 1, and whose information is the value of its label. */
    public void info(String name, String label, String value) {
        family(name, "gauge").sample(name, label + "=\"" + value + "\"", 1);
    }

    /** Writes a histogram without labels. */
    public void histogram(String name, LatencyHistogram latencies) {
        latencies.writeTo(family(name, "histogram"), name, "");
    }

    /** Starts a metric. All of its samples must follow. */
    Exposition family(String name, String type) {
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    /** @param labels such as {@code a="1",b="2"}; may be empty */
    void sample(String name, String labels, Number value) {
        text.append(name)
                .append(labels.isEmpty() ? " " : "{" + labels + "} ")
                .append(value)
                .append('\n');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
