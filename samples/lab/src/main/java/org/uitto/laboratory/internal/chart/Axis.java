package org.uitto.laboratory.internal.chart;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The scale of a chart, from {@code min} to {@code max}, and the values that get a grid line. */
public record Axis(double min, double max, boolean isLogarithmic, List<Double> ticks) {
    /** Returns a linear axis from 0 to {@code max}, with a tick at each multiple of {@code step}. */
    public static Axis linear(double max, double step) {
        return new Axis(
                0,
                max,
                false,
                Stream.iterate(0.0, tick -> tick <= max, tick -> tick + step).toList());
    }

    /** Returns a linear axis from 0 to a round number of at least {@code value}. */
    public static Axis upTo(double value) {
        double max = niceAbove(Math.max(2, value));
        return linear(max, max / 2);
    }

    /** Returns a logarithmic axis with a tick at each power of ten. */
    public static Axis logarithmic(double min, double max) {
        IntStream powers = IntStream.rangeClosed((int) Math.ceil(Math.log10(min)), (int) Math.floor(Math.log10(max)));
        return new Axis(
                min, max, true, powers.mapToObj(power -> Math.pow(10, power)).toList());
    }

    /** Returns the logarithmic axis between the powers of ten that enclose the positive {@code values}. */
    public static Axis enclosing(DoubleStream values) {
        DoubleSummaryStatistics powers =
                values.filter(value -> value > 0).map(Math::log10).summaryStatistics();
        double from = powers.getCount() == 0 ? 0 : Math.floor(powers.getMin());
        return logarithmic(Math.pow(10, from), Math.pow(10, Math.max(from + 1, Math.ceil(powers.getMax()))));
    }

    /** Returns the position of {@code value}, from 0 to 1. A value outside the axis is at its nearer end. */
    public double share(double value) {
        double bounded = Math.min(max, Math.max(min, value));
        return isLogarithmic ? Math.log(bounded / min) / Math.log(max / min) : (bounded - min) / (max - min);
    }

    /** Rounds {@code value} up to the next of 1, 2, 4, 6, 8, 10, 20, 40, ... */
    public static double niceAbove(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(value)));
        for (double factor : new double[] {1, 2, 4, 6, 8}) {
            if (factor * power >= value) {
                return factor * power;
            }
        }
        return 10 * power;
    }
}
