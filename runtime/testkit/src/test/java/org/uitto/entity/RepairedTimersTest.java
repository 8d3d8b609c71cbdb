package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.Notebook.OFTEN;
import static org.uitto.entity.Notebook.POISON;
import static org.uitto.entity.Notebook.REMIND;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.log.ProtocolVersion;

/** A repair or a rebuild treats a repeating timer as a command does. Its interval is 30 s or a day. */
@Tag("thorough")
class RepairedTimersTest {
    private static final String ID = "a";

    private final NotebookCluster cluster = NotebookCluster.started(1, false, ProtocolVersion.PRESENT);

    @BeforeEach
    void startTheDailyTimer() {
        write(REMIND);
    }

    private void write(String line) {
        cluster.write(List.of(ID), line);
    }

    private void repair(String... lines) {
        var client = cluster.client().repairs();
        Optional<String> json = Optional.of("{\"all\":[\"" + String.join("\",\"", lines) + "\"]}");
        cluster.join(client.repair(ID, json, Optional.empty())
                .thenCompose(preview -> client.repair(ID, json, Optional.of(preview.code()))));
    }

    private void failWithPendingEvents() {
        write(POISON);
        cluster.nodes().forEach(node -> cluster.faults.put(node, Notebook.Fault.EVENT_HANDLER));
        cluster.restartAll();
    }

    private String linesAfter(int seconds) {
        cluster.world().runFor(Duration.ofSeconds(seconds));
        return cluster.show(ID);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongerIntervalDoesNotFireAtTheOldDeadline(boolean hasFailed) {
        write(OFTEN);
        if (hasFailed) {
            failWithPendingEvents();
        }

        repair(REMIND);

        assertEquals("remind", linesAfter(40));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnchangedIntervalKeepsItsDeadline(boolean hasFailed) {
        write(OFTEN);
        cluster.world().runFor(Duration.ofSeconds(15));
        if (hasFailed) {
            failWithPendingEvents();
        }

        repair(REMIND, OFTEN, "edited");

        assertEquals("remind often edited reminded", linesAfter(20));
    }

    @Test
    void aDeadlineThatAPendingEventHasSetIsNotKept() {
        write(POISON);
        write(OFTEN);
        failWithPendingEvents();

        repair(REMIND);

        assertEquals("remind", linesAfter(40));
    }

    @Test
    void aRebuildThatChangesTheIntervalRestartsTheTimer() {
        repair(REMIND, OFTEN);

        cluster.join(cluster.client().rebuild().run());

        assertEquals("remind", linesAfter(40));
    }

    @Test
    void aRebuildKeepsTheDeadlineOfAnUnchangedInterval() {
        write(OFTEN);
        cluster.world().runFor(Duration.ofSeconds(15));

        cluster.join(cluster.client().rebuild().run());

        assertEquals("remind often reminded", linesAfter(20));
    }
}
