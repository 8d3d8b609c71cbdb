package org.uitto.laboratory.internal.chart;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.DoubleUnaryOperator;

/**
 * Writes SVG: panels, one below the other, that share a horizontal axis. Horizontal positions are values of that axis;
 * vertical positions are pixels from the top. A style is a list of CSS classes.
 */
public final class Chart {
    /** A point of a curve, in values of the axes, and its tooltip, which may be empty. */
    public record Point(double x, double y, String caption) {}

    /** The style sheet for charts that consist of {@link #lines}. */
    public static final String STYLE = """
            svg { font: 12px sans-serif } .grid, .level { stroke: #ddd } .title { font-weight: bold }
            .label { text-anchor: end } .middle { text-anchor: middle } .mark { fill: currentColor }
            .curve { fill: none; stroke: currentColor; stroke-width: 1.5 }
            """;

    /** The position of the first panel. */
    public static final int TOP = 26;

    private static final List<String> COLORS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#56b4e9", "#e69f00", "#000000", "#999999");
    private static final int LEFT = 118;
    private static final int GAP = 34;
    private static final int CHARACTER_WIDTH = 7;

    private final Axis across;
    private final int plotWidth;
    private final DoubleFunction<String> tickLabel;
    private final StringBuilder background = new StringBuilder();
    private final StringBuilder shapes = new StringBuilder();
    private int legendWidth;
    private int bottom = TOP;

    /** Creates an empty chart whose panels are {@code plotWidth} pixels wide. */
    public Chart(Axis across, int plotWidth, DoubleFunction<String> tickLabel) {
        this.across = across;
        this.plotWidth = plotWidth;
        this.tickLabel = tickLabel;
    }

    /** Adds a gap with a title for what follows. */
    public void title(String title) {
        bottom += GAP;
        shapes.append(text("title", LEFT, bottom - 9, title));
    }

    /** Adds a labeled row, and returns its top. */
    public int row(String label, int height) {
        shapes.append(text("label", LEFT - 10, bottom + 15, label));
        bottom += height;
        return bottom - height;
    }

    /** Adds a panel with horizontal grid lines, and returns the function from its values to vertical positions. */
    public DoubleUnaryOperator panel(String title, int height, Axis axis, DoubleFunction<String> label) {
        title(title);
        bottom += height;
        int base = bottom;
        DoubleUnaryOperator y = value -> base - height * axis.share(value);
        for (double tick : axis.ticks()) {
            double at = y.applyAsDouble(tick);
            shapes.append(format("<path class='level' d='M%d %.1fh%d'/>", LEFT, at, plotWidth));
            shapes.append(text("label", LEFT - 10, at + 4, label.apply(tick)));
        }
        return y;
    }

    /** Adds a panel with a legend and one colored curve per name. Points with a tooltip get a marker. */
    public void lines(String title, int height, Axis axis, Map<String, List<Point>> curves) {
        DoubleUnaryOperator y = panel(title, height, axis, Chart::number);
        int index = 0;
        for (Map.Entry<String, List<Point>> curve : curves.entrySet()) {
            shapes.append(format("<g color='%s'>", COLORS.get(index % COLORS.size())));
            curve("", curve.getValue(), y);
            shapes.append(text("mark", LEFT + plotWidth + 12, bottom - height + 14 + 18 * index++, curve.getKey()));
            shapes.append("</g>\n");
            legendWidth = Math.max(legendWidth, CHARACTER_WIDTH * curve.getKey().length());
        }
    }

    /** Draws a line through {@code points} in the panel {@code y}. */
    public void curve(String style, List<Point> points, DoubleUnaryOperator y) {
        StringBuilder line = new StringBuilder();
        for (Point point : points) {
            double atX = x(point.x());
            double atY = y.applyAsDouble(point.y());
            line.append(format("%.1f,%.1f ", atX, atY));
            if (!point.caption().isEmpty()) {
                shapes.append(format(
                        "<circle class='mark' cx='%.1f' cy='%.1f' r='3.5'>%s</circle>",
                        atX, atY, tooltip(point.caption())));
            }
        }
        // An isolated point is visible only as a line to itself.
        String all = line.toString().repeat(points.size() == 1 ? 2 : 1);
        shapes.append(format("<polyline class='curve %s' points='%s'/>%n", style, all));
    }

    /** Draws a rectangle. One with a {@code caption} has a tooltip and round corners. */
    public void bar(String style, double from, double until, double top, double height, String caption) {
        shapes.append(rect(style, from, until, top, height, caption));
    }

    /** Shades the background from {@code top} to the end of the last panel. */
    public void band(String style, double from, double until, double top) {
        background.append(rect(style, from, until, top, bottom - top, ""));
    }

    /** Writes {@code label} centered between two values, if it fits. */
    public void label(String style, double from, double until, double baseline, String label) {
        if (x(until) - x(from) > 8 + CHARACTER_WIDTH * label.length()) {
            shapes.append(text(style + " middle", (x(from) + x(until)) / 2, baseline, label));
        }
    }

    /** Returns the chart as an element with additional {@code attributes}, for a page that supplies the styles. */
    public String element(String attributes, String definitions) {
        StringBuilder grid = new StringBuilder();
        for (double tick : across.ticks()) {
            grid.append(format("<path class='grid' d='M%.1f 20V%d'/>", x(tick), bottom));
            grid.append(text("tick middle", x(tick), 14, tickLabel.apply(tick)));
            grid.append(text("tick middle", x(tick), bottom + 16, tickLabel.apply(tick)));
        }
        String size = format(
                "width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'",
                LEFT + plotWidth + legendWidth + 24, bottom + TOP);
        return "<svg " + attributes + " " + size + ">" + definitions + grid + background + shapes + "</svg>\n";
    }

    /** Returns the chart as the contents of an SVG file. */
    public String document() {
        return element(
                "xmlns='http://www.w3.org/2000/svg'",
                "<style>" + STYLE + "</style><rect width='100%' height='100%' fill='white'/>");
    }

    private double x(double value) {
        return LEFT + plotWidth * across.share(value);
    }

    private String rect(String style, double from, double until, double top, double height, String caption) {
        double width = Math.max(1, x(until) - x(from) - 0.4);
        String bounds = format("x='%.1f' y='%.1f' width='%.1f' height='%.1f'", x(from), top, width, height);
        return "<rect class=\"" + style + "\" " + bounds
                + (caption.isEmpty() ? "/>" : " rx='2'>" + tooltip(caption) + "</rect>");
    }

    private static String tooltip(String caption) {
        return "<title>" + escaped(caption) + "</title>";
    }

    private static String text(String style, double x, double y, String text) {
        return format("<text class='%s' x='%.1f' y='%.1f'>%s</text>%n", style, x, y, escaped(text));
    }

    /** Formats the value of a tick. */
    public static String number(double value) {
        return value > 0 && value < 1 ? Double.toString(value) : format("%,.0f", value);
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
    private static String format(String form, Object... values) {
        return String.format(Locale.ROOT, form, values);
    }

    /** Escapes {@code text} for HTML. */
    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
