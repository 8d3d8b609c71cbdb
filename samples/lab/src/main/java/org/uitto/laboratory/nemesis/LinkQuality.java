package org.uitto.laboratory.nemesis;

/**
 * The packet delay and loss of a degraded link.
 *
 * @param delayMillis the minimum delay
 * @param jitterMillis the maximum additional delay, random per packet, which reorders packets
 * @param lossPercent the percentage of lost packets
 */
public record LinkQuality(int delayMillis, int jitterMillis, int lossPercent) {
    @Override
    public String toString() {
        String late =
                delayMillis + jitterMillis == 0 ? "" : delayMillis + " to " + (delayMillis + jitterMillis) + " ms late";
        String lost = lossPercent == 0 ? "" : "lost in " + lossPercent + " % of cases";
        return late + (late.isEmpty() || lost.isEmpty() ? "" : ", ") + lost;
    }
}
